// Package redis has what the program on docs/develop/plain-log.md uses of go-redis, as its documentation describes it, and does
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
	Protocol, MaxRetries     int
	DialerRetries            int
	ReadTimeout              time.Duration
}

func (*Client) Close() error { return nil }

func NewClient(*Options) *Client { return nil }

type Error interface {
	error
	RedisError()
}

type Cmder interface{ Err() error }

type Pipeliner interface {
	Do(ctx context.Context, args ...any) *Cmd
	Exec(ctx context.Context) ([]Cmder, error)
}

func (*Client) Pipeline() Pipeliner { return nil }

func (*Cmd) Val() any { return nil }
