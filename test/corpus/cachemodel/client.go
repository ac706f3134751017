package cachemodel

// Answer is what a broker made of a fetch.
type Answer int

// The answers.
const (
	// Continued is an incremental fetch on a session that the broker has.
	Continued Answer = iota
	// NotFound is an incremental fetch that got FETCH_SESSION_ID_NOT_FOUND.
	NotFound
	// Opened is a full fetch that got a session.
	Opened
	// Refused is a full fetch that got none.
	Refused
)

// IsFull reports whether the request named all its partitions.
func (a Answer) IsFull() bool { return a == Opened || a == Refused }

// Client is a client's side of its fetch session. It behaves as Java's does: it sends full fetches until it has a
// session, then incremental ones, and a full one again after FETCH_SESSION_ID_NOT_FOUND.
type Client struct {
	// IsFollower marks a replica fetcher, which may displace any consumer.
	IsFollower bool

	sessionID int64
}

// SessionID returns the session that the client believes it has, or 0.
func (c *Client) SessionID() int64 { return c.sessionID }

// Fetch sends one request for so many partitions.
func (c *Client) Fetch(cache *Cache, now int64, size int) Answer {
	if c.sessionID == 0 {
		c.sessionID = cache.Full(now, size, c.IsFollower)
		if c.sessionID == 0 {
			return Refused
		}
		return Opened
	}

	if !cache.Incremental(now, c.sessionID, size) {
		c.sessionID = 0
		return NotFound
	}
	return Continued
}

// Reopen replaces the session, as a client does after INVALID_FETCH_SESSION_EPOCH.
func (c *Client) Reopen(cache *Cache, now int64, size int) {
	c.Close(cache)
	c.Fetch(cache, now, size)
}

// Close gives the session's slot back.
func (c *Client) Close(cache *Cache) {
	cache.Close(c.sessionID)
	c.Forget()
}

// Forget drops the session without telling the broker, as a client does after a transport error.
func (c *Client) Forget() { c.sessionID = 0 }
