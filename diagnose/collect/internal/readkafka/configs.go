package readkafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// ACLs lists every ACL that a broker knows. It needs Describe on the cluster.
func (c *Client) ACLs(ctx context.Context, broker int32) ([]kmsg.DescribeACLsResponseResource, error) {
	req := kmsg.NewPtrDescribeACLsRequest()
	req.ResourceType, req.ResourcePatternType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny
	req.Operation, req.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	resp, err := ask[*kmsg.DescribeACLsResponse](ctx, c, broker, req)
	if err != nil {
		return nil, err
	}
	return resp.Resources, codeErr(resp.ErrorCode)
}

// AllConfigs reads every setting of many resources of one type, with an error for each.
func (c *Client) AllConfigs(ctx context.Context, broker int32, kind kmsg.ConfigResourceType, resources []string) (*kmsg.DescribeConfigsResponse, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, resource := range resources {
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ResourceName = kind, resource
		req.Resources = append(req.Resources, r)
	}
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}

// Configs reads one setting of many resources of one type, with an error for each.
func (c *Client) Configs(ctx context.Context, broker int32, kind kmsg.ConfigResourceType, resources []string, name string) (*kmsg.DescribeConfigsResponse, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	for _, resource := range resources {
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType, r.ResourceName, r.ConfigNames = kind, resource, []string{name}
		req.Resources = append(req.Resources, r)
	}
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}
