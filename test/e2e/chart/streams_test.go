//go:build kubernetes

package chart

import (
	"bytes"
	"fmt"
	"net/http"

	"github.com/gorilla/websocket"
)

// The first byte of each message names its channel.
const (
	channelStdin  = 0
	channelStdout = 1
	channelStderr = 2
	channelStatus = 3
)

// newKubeletHandler answers kubectl's logs, exec and attach.
func (n *node) newKubeletHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/{verb}/{namespace}/{pod}/{container}", func(w http.ResponseWriter, r *http.Request) {
		var p pod
		err := n.get(r.PathValue("namespace"), "pods/"+r.PathValue("pod"), &p)
		c := n.getContainer(p)
		if err != nil || c == nil {
			http.NotFound(w, r)
			return
		}
		if r.PathValue("verb") == "containerLogs" {
			w.Write(c.readLog())
			return
		}
		conn, err := (&websocket.Upgrader{Subprotocols: []string{"v5.channel.k8s.io"}}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer conn.Close()
		if r.PathValue("verb") == "attach" {
			attachStdin(conn, c)
		} else {
			err = execCommand(conn, c, r.URL.Query()["command"])
		}
		status := `{"status": "Success"}`
		if err != nil {
			status = fmt.Sprintf(`{"status": "Failure", "message": %q}`, err)
		}
		channel{conn, channelStatus}.Write([]byte(status))
		conn.WriteMessage(websocket.CloseMessage, websocket.FormatCloseMessage(websocket.CloseNormalClosure, ""))
		conn.ReadMessage() // until kubectl has read it all
	})
	return mux
}

func execCommand(conn *websocket.Conn, c *container, command []string) error {
	var stderr bytes.Buffer
	cmd := c.newCommand(append([]string{"--"}, command...))
	cmd.Stdout, cmd.Stderr = channel{conn, channelStdout}, &stderr
	err := cmd.Run()
	stderr.WriteTo(channel{conn, channelStderr})
	return err
}

func attachStdin(conn *websocket.Conn, c *container) {
	for {
		_, message, err := conn.ReadMessage()
		if err != nil || message[0] != channelStdin {
			break
		}
		c.stdin.Write(message[1:])
	}
	c.stdin.Close()
	<-c.done
	channel{conn, channelStderr}.Write(c.readLog())
}

type channel struct {
	conn   *websocket.Conn
	number byte
}

func (c channel) Write(p []byte) (int, error) {
	return len(p), c.conn.WriteMessage(websocket.BinaryMessage, append([]byte{c.number}, p...))
}
