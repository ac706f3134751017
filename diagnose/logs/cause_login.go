package logs

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// loginRows are errors of TLS, SASL and ACLs.
var loginRows = []*Cause{
	{
		ID: "keystore", Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "A keystore, truststore or certificate file can't be loaded",
		Means:    "Its path, password or type (JKS, PKCS12, PEM) is wrong.",
		Check:    "that the process can read that file, and that keytool -list or openssl opens it with the configured password",
		Lines: []string{
			"failed to load ssl keystore", "failed to load pem", "keystore password was incorrect", "keystore was tampered with", "invalid keystore format",
			"unrecoverablekeyexception", "invalid pem", "trustanchors parameter must be non-empty", `.location failed: ~ ssl\.`,
		},
	}, {
		ID: "certificate-name", Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "TLS fails: the certificate is for another host name",
		Means:    "The name that the client connects to isn't among the certificate's subject alternative names.",
		Check:    "the certificate's SANs against the bootstrap address and advertised.listeners",
		Lines: []string{
			"no subject alternative", "no name matching ~ found", "x509: certificate is valid for", "doesn't contain any ip sans",
			"does not match certificate's altnames", "hostname mismatch",
		},
	}, {
		ID: "certificate-expired", Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "TLS fails: a certificate has expired",
		Means:    "New connections fail. A renewed certificate is used once the keystore is reloaded.",
		Check:    "the dates of the broker's, the client's and the CA's certificates, and this host's clock",
		Lines:    []string{"certificate has expired", "certificateexpiredexception", "certificate_expired", "alert certificate expired", "validity check failed"},
	}, {
		ID: "certificate-untrusted", Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "TLS fails: the certificate isn't trusted",
		Means:    "The CA that signed the other side's certificate isn't in this side's truststore, or an intermediate is missing.",
		Check:    "the chain that openssl s_client -showcerts prints against ssl.truststore.location or ssl.ca.location",
		Lines: []string{
			"unable to find valid certification path", "pkix path building failed", "certificate verify failed", "signed by unknown authority",
			"self signed certificate", "self-signed certificate in", "unable to verify the first certificate", "unable to get local issuer",
			"does not chain with any of the trust anchors",
		},
	}, {
		ID: "certificate-rejected", Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "TLS fails: a certificate is missing or was rejected",
		Means:    "With ssl.client.auth=required, a client needs a certificate from a CA that the broker trusts, and must trust the broker's.",
		Check:    "each side's keystore against the other side's truststore",
		Lines: []string{
			"bad_certificate", "bad certificate", "certificate_required", "alert certificate required", "certificate_unknown", "alert unknown ca",
			"empty client certificate chain", "null cert chain",
		},
	}, {
		ID: "closed-at-once", Kind: diagnose.LogNoConnection, Class: diagnose.KafkaUnreachable, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A broker closes the connection without an answer",
		Means:    "No login was tried. The listener expects SASL or TLS, or the broker doesn't know the request's version, or it was stopping.",
		Check:    "the client's SASL and TLS settings against that listener, and the broker's log at that time",
		Lines: []string{
			"is sasl missing !~ JoinGroup.*i/o timeout|i/o timeout.*JoinGroup", "is tls missing", "broker closed the connection immediately", "received eof during api versions discovery",
			"apiversionsresponse v ~ Failed to read .*(?:EOF|reset by peer)", "error while sending apiversionsrequest ~ EOF|reset by peer",
			"unable to request api versions ~ EOF|reset by peer",
			// The clients' own guesses at why a connection was closed.
			"might be caused by incorrect security.protocol", "broker might require ssl", "broker might require sasl", "before secure tls connection was established",
		},
	}, {
		ID: "wrong-protocol", Class: diagnose.ClientMisconfigured, Urgency: diagnose.Today, Stalls: true,
		Headline: "A client and a listener speak different protocols",
		Means:    "Usually one side expects TLS or SASL and the other doesn't, or something that isn't a Kafka client uses the port.",
		Check:    "security.protocol and the port of the client against the broker's listener.security.protocol.map",
		Codes:    []string{"ILLEGAL_SASL_STATE"},
		Lines: []string{
			"during sasl handshake ~ Unexpected Kafka request", "invalid receive (size =", "unrecognized ssl message",
			"first record does not look like a tls handshake", "wrong version number",
			"connecting to a plaintext broker listener", "invalid response size",
			"enabled mechanisms are []", "request not valid in current sasl state",
			"invalidreceiveerror", "kafka::invalidsaslstate",
		},
	}, {
		Kind: diagnose.LogTLSFailed, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The TLS handshake fails",
		Means:    "One side doesn't trust the other's certificate, the certificate has expired, or one side doesn't speak TLS on that port.",
		Check:    "the date and issuer of the certificate that the broker serves; a renewed one is used once the keystore is reloaded",
		Lines:    []string{"handshake_failure", "tls: handshake failure", "no cipher suites in common", "ssl.sslerror", "local: ssl error", "sslauthenticationexception"},
	}, {
		ID: "jaas-config", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "The JAAS configuration is missing or malformed",
		Means:    "SASL is on, and the process finds no valid login entry.",
		Check:    "sasl.jaas.config (quotes, final semicolon) or java.security.auth.login.config, and sasl.mechanism, whose default is GSSAPI",
		Lines: []string{
			"entry in the jaas configuration", "jaas config entry not terminated", "in jaas config ~ not specified|[Ii]nvalid",
			"no servicename defined in either jaas", "jaas configuration not found",
		},
	}, {
		ID: "kerberos", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "The Kerberos login fails",
		Means:    "The keytab, principal or service name is wrong, the ticket has expired, or the KDC can't be reached.",
		Check:    "kinit -kt with that keytab and principal on this host, and that the broker's principal has its advertised host name",
		Lines: []string{
			"krbexception", "gssexception", "gss initiate failed", "gssapi error", "not found in kerberos database", "the client is being asked for a password",
			"unable to obtain password from user", "kerberos ticket refresh failed",
		},
	}, {
		ID: "sasl-mechanism", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "The listener doesn't offer the client's SASL mechanism",
		Means:    "The login fails before the credentials are checked.",
		Check:    "sasl.mechanism of the client against sasl.enabled.mechanisms of that listener",
		Codes:    []string{"UNSUPPORTED_SASL_MECHANISM"},
		Lines:    []string{"not enabled in the server, enabled mechanisms", "unsupported sasl mechanism"},
	}, {
		ID: "login-rate", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LimitReached, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A broker limits the rate of new IAM connections",
		Means:    "The credentials aren't the cause. Clients connect too often, and small MSK brokers allow only a few connections a second.",
		Check:    "that clients are reused and back off: reconnect.backoff.ms of at least 1000",
		Lines:    []string{`too many connects`},
	}, {
		ID: "login-principal", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "A client's identity changed between two logins on one connection",
		Means:    "Re-authentication needs the same principal. With IAM, the role's session name is new at each refresh.",
		Check:    "that the role's session name is fixed (AWS_ROLE_SESSION_NAME, or awsRoleSessionName)",
		Lines:    []string{"cannot change principals"},
	}, {
		ID: "login-expiring", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "A client logs in with IAM credentials that have expired, or are about to",
		Means:    "It refreshes them too late, or its clock is wrong.",
		Check:    "that the token callback gets new credentials each time, and this host's clock",
		Lines:    []string{"session too short", "signature expired", "security token included in the request is expired"},
	}, {
		ID: "login-host", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "An IAM login is signed for another host",
		Means:    "The client reaches the broker by an alias, tunnel or proxy, or signs for another region.",
		Check:    "the bootstrap address and the region against the brokers' own",
		Lines:    []string{"]: hostname verification failed"},
	}, {
		ID: "login-token", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow,
		Headline: "The OAuth or IAM login fails",
		Means:    "The client gets no token, or the broker rejects it: it has expired, or its role or audience is wrong.",
		Check:    "which identity the process really has, its policy or scope, and whether its token is refreshed",
		Lines: []string{
			"failed to acquire sasl oauthbearer token", "invalid_token ~ (?i)sasl|oauthbearer|kafka|broker|\"status\"", "]: access denied", "access denied: sasl_authentication_failed", "failed to find aws iam credentials",
			"not authorized to perform: sts:", "oauthbearer ~ (?i)token.*(?:expired|could not be|failed)",
		},
	}, {
		ID: "login-cut", Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow, Transient: true,
		Headline: "A connection is closed during the login",
		Means:    "No credentials were rejected. That broker is restarting, something in between cuts TLS, or security.protocol doesn't fit the listener.",
		Check:    "whether that broker is up and others work; if none does, security.protocol and the port, with openssl s_client",
		Lines: []string{
			`terminated during authentication ~ (?:[Nn]ode (?P<node>\d+) .*)?terminated`,
			`sasl handshake ~ (?i)SASL handshake.*(?:\bEOF\b|reset by peer|broken pipe)`, `mechanism handshake failed: local: broker transport failure`,
			`while authenticating with sasl ~ \bEOF\b|reset by peer`, `saslauthenticaterequest failed: local: broker transport failure`,
			`authentication failed: closed connection`, `authentication failed: connection error`, `in state auth_handshake ~ Disconnected`,
		},
	}, {
		Kind: diagnose.LogNotLoggedIn, Class: diagnose.LoginFailed, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "The login to Kafka fails",
		Means:    "Usually a wrong password, an expired token, or a wrong security.protocol.",
		Check:    "whether the same credentials work with kafka-topics on that host",
		Codes:    []string{"SASL_AUTHENTICATION_FAILED"},
		Lines: []string{
			"failed authentication with", "authentication failed ~ (?i)sasl|scram|Invalid username", "authenticationfailederror", "errors.authenticationexception",
			"login.loginexception", "local: authentication failure", "sasl authentication error",
			"kafka::saslscramerror", "kafka::failedscramauthentication",
		},
	}, {
		Kind: diagnose.LogNotAllowed, Class: diagnose.AccessDenied, Urgency: diagnose.ActNow, Playbook: true,
		Headline: "An ACL denies a client's requests",
		Means:    "The client lacks an ACL, or logs in as another user.",
		Check:    "the ACLs of its user for this group and topic",
		Codes: []string{
			"TOPIC_AUTHORIZATION_FAILED", "GROUP_AUTHORIZATION_FAILED", "CLUSTER_AUTHORIZATION_FAILED", "TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
			"DELEGATION_TOKEN_AUTHORIZATION_FAILED",
		},
		Lines: []string{"is denied operation"},
	},
}
