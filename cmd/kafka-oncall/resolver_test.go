package main

import (
	"context"
	"encoding/binary"
	"io"
	"net"
)

// dialEmptyDNS connects to a name server in memory that knows no name. The machine's own may be
// slow or away, which check reports as another fault.
func dialEmptyDNS(context.Context, string, string) (net.Conn, error) {
	client, server := net.Pipe()
	go func() {
		defer server.Close()
		var size uint16
		if binary.Read(server, binary.BigEndian, &size) != nil {
			return
		}
		message := make([]byte, size)
		if _, err := io.ReadFull(server, message); err != nil {
			return
		}
		const flagsNXDomain = 0x8183
		binary.BigEndian.PutUint16(message[2:], flagsNXDomain)
		_, _ = server.Write(append(binary.BigEndian.AppendUint16(nil, size), message...))
	}()
	return client, nil
}
