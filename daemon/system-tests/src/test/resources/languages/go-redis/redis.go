// Package redis has what the program on docs/develop/languages.md uses of go-redis, as its documentation describes it, and does
// nothing: with it the compiler checks the program where the library can't be had.
package redis

import (
	"context"
	"crypto/tls"
	"time"
)

type FailoverOptions struct {
	MasterName    string
	SentinelAddrs []string
	MaxRetries    int
}

type Client struct{}

func NewFailoverClient(*FailoverOptions) *Client { return nil }

func (*Client) Do(ctx context.Context, args ...any) *Cmd { return nil }

type Cmd struct{}

func (*Cmd) Int64() (int64, error) { return 0, nil }

func (*Cmd) Slice() ([]any, error) { return nil, nil }

func (*Cmd) Text() (string, error) { return "", nil }

var Nil error

type Options struct {
	Addr, Username, Password string
	TLSConfig                *tls.Config
}

func (*Client) Close() error { return nil }

func NewClient(*Options) *Client { return nil }

type XReadGroupArgs struct {
	Group, Consumer string
	Streams         []string
	Count           int64
	Block           time.Duration
}

type XMessage struct {
	ID     string
	Values map[string]any
}

type XStream struct{ Messages []XMessage }

type XStreamSliceCmd struct{}

func (*XStreamSliceCmd) Result() ([]XStream, error) { return nil, nil }

func (*Client) XReadGroup(context.Context, *XReadGroupArgs) *XStreamSliceCmd { return nil }

func (*Client) XAck(ctx context.Context, stream, group string, ids ...string) *Cmd { return nil }

func (*Cmd) Err() error { return nil }
