package readkafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// AllConfigs reads every setting of many resources of one type, with an error for each.
func (c *Client) AllConfigs(ctx context.Context, broker int32, kind kmsg.ConfigResourceType, resources []string) (*kmsg.DescribeConfigsResponse, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	addConfigResources(req, kind, nil, resources...)
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}

// Configs reads one setting of many resources of one type, with an error for each.
func (c *Client) Configs(ctx context.Context, broker int32, kind kmsg.ConfigResourceType, resources []string, name string) (*kmsg.DescribeConfigsResponse, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	addConfigResources(req, kind, []string{name}, resources...)
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}

// BrokerConfigs reads named settings of one broker from that broker.
func (c *Client) BrokerConfigs(ctx context.Context, broker int32, names []string) (*kmsg.DescribeConfigsResponse, error) {
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, brokerConfigsRequest(broker, names))
}

func brokerConfigsRequest(broker int32, names []string) *kmsg.DescribeConfigsRequest {
	req := kmsg.NewPtrDescribeConfigsRequest()
	addConfigResources(req, kmsg.ConfigResourceTypeBroker, names, itoa(broker))
	return req
}

// GroupConfigs reads named settings of a KIP-848 group from a broker (4.0 and later).
func (c *Client) GroupConfigs(ctx context.Context, broker int32, group string, names []string) (*kmsg.DescribeConfigsResponse, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	addConfigResources(req, kmsg.ConfigResourceTypeGroupConfig, names, group)
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}

// TopicConfigs reads settings of many topics from one broker, and the broker's
// own values, which hold for topics that have none.
func (c *Client) TopicConfigs(ctx context.Context, broker int32, topics []string, names ...string) (*kmsg.DescribeConfigsResponse, error) {
	req := brokerConfigsRequest(broker, names)
	addConfigResources(req, kmsg.ConfigResourceTypeTopic, names, topics...)
	return ask[*kmsg.DescribeConfigsResponse](ctx, c, broker, req)
}

// addConfigResources asks for the named settings of resources, or for all settings if names is nil.
func addConfigResources(req *kmsg.DescribeConfigsRequest, kind kmsg.ConfigResourceType, names []string, resources ...string) {
	for _, resource := range resources {
		r := kmsg.NewDescribeConfigsRequestResource()
		r.ResourceType = kind
		r.ResourceName = resource
		r.ConfigNames = names

		req.Resources = append(req.Resources, r)
	}
}
