package playbooks

import (
	"cmp"
	"net/url"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// findReader returns the software behind a finding's consumers. A log shows no group, so there the client id tells.
func findReader(finding diagnose.Finding) diagnose.Reader {
	if finding.Basis != diagnose.BasisLogs {
		return finding.Reader
	}

	clientID, _ := finding.Fact("client_id")

	return cmp.Or(clients.RecognizeReaderByClient(clientID.Text), finding.Reader)
}

// addReader puts in the facts that follow from the software behind the group.
func (v values) addReader(reader diagnose.Reader) {
	kind := clients.ReaderProfileOf(reader.Kind)
	v["reader"] = literal(string(kind.ID))

	v["poll_loop"] = literal("own")
	if kind.RunsPollLoop {
		v["poll_loop"] = literal("framework")
	}

	if reader.Sure && kind.Library != "" {
		v["library"] = literal(string(kind.Library))
	}

	// The consumer inside Streams logs the protocol of a streams group as "consumer".
	if reader.OwnProtocol || (reader.Sure && kind.ID == diagnose.ReaderStreams && v.kip848()) {
		v["protocol"] = literal(string(protocolStreams))
	}

	if reader.Name != "" {
		v["connector_path"] = literal(url.PathEscape(reader.Name))
	}

	if task, found := clients.FindSinkTask(v["client_id"].Original); found && kind.ID == diagnose.ReaderSink {
		v["connector_task"] = literal(task)
	}
}

func (v values) readerKind() clients.ReaderProfile {
	return clients.ReaderProfileOf(diagnose.ReaderKind(v["reader"].Text))
}
