package readkafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// IsReadDenied reports whether a broker says that the client may describe a topic, and not read it. Brokers that don't
// list a topic's authorized operations deny nothing.
func (c *Client) IsReadDenied(ctx context.Context, broker int32, topic string) (bool, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.IncludeTopicAuthorizedOperations = true
	req.Topics = []kmsg.MetadataRequestTopic{{Topic: &topic}}

	resp, err := ask[*kmsg.MetadataResponse](ctx, c, broker, req)
	if err != nil || len(resp.Topics) == 0 {
		return false, err
	}

	allows := func(operation kmsg.ACLOperation) bool { return resp.Topics[0].AuthorizedOperations&(1<<operation) != 0 }
	return allows(kmsg.ACLOperationDescribe) && !allows(kmsg.ACLOperationRead), nil
}
