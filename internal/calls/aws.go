package calls

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/credentials/stscreds"
	"github.com/aws/aws-sdk-go-v2/service/sts"
	"github.com/aws/smithy-go"
)

// This file finds AWS credentials with the SDK's default chain, and signs requests to
// Amazon's managed Prometheus. Nothing is fetched before the first use.

// AWSConfig chooses among the credentials that the SDK finds. All fields are optional.
type AWSConfig struct {
	// Region is that of STS, and of a Prometheus workspace.
	Region string `yaml:"region"`
	// Profile names a section of the shared AWS files.
	Profile string `yaml:"profile"`
	// RoleARN is assumed with the credentials that were found.
	RoleARN     string `yaml:"role_arn"`
	ExternalID  string `yaml:"external_id"`
	SessionName string `yaml:"session_name"`
}

// AWSCredentialsError says that there was nothing to sign with. It drops the SDK's text, which
// may quote the output of a credential_process.
type AWSCredentialsError struct{ code string }

func (e *AWSCredentialsError) Error() string {
	if e.code != "" {
		return "AWS refused to issue credentials (" + e.code + ")"
	}
	return "no AWS credentials were found"
}

// AWSHint is the advice for a [AWSCredentialsError].
const AWSHint = "check AWS_PROFILE, AWS_ACCESS_KEY_ID or the role, with aws sts get-caller-identity"

// renewEarly leaves a login some minutes: MSK refuses one whose credentials are nearly over.
func renewEarly(o *aws.CredentialsCacheOptions) { o.ExpiryWindow = 5 * time.Minute }

// NewAWSProvider returns credentials that are renewed before they expire.
func NewAWSProvider(c AWSConfig) (aws.CredentialsProviderFunc, error) {
	if c.RoleARN == "" && (c.ExternalID != "" || c.SessionName != "") {
		return nil, errors.New("an external id or a session name needs a role ARN")
	}

	sdk, err := config.LoadDefaultConfig(context.Background(), config.WithCredentialsCacheOptions(renewEarly),
		config.WithRegion(c.Region), config.WithDefaultRegion("aws-global"), config.WithSharedConfigProfile(c.Profile))
	if err != nil {
		return nil, fmt.Errorf("read the AWS configuration: %w", err)
	}

	provider := sdk.Credentials
	if c.RoleARN != "" {
		provider = aws.NewCredentialsCache(stscreds.NewAssumeRoleProvider(sts.NewFromConfig(sdk), c.RoleARN, func(o *stscreds.AssumeRoleOptions) {
			o.RoleSessionName = cmp.Or(c.SessionName, "kafka-oncall")
			if c.ExternalID != "" {
				o.ExternalID = &c.ExternalID
			}
		}), renewEarly)
	}

	return func(ctx context.Context) (aws.Credentials, error) {
		credentials, err := provider.Retrieve(ctx)
		if refusal, ok := errors.AsType[smithy.APIError](err); ok {
			return credentials, &AWSCredentialsError{refusal.ErrorCode()}
		} else if err != nil {
			return credentials, &AWSCredentialsError{}
		}

		return credentials, nil
	}, nil
}
