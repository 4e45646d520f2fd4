package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log"
	"net"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"
)

// ErrUnconfirmed means that a command may or may not have taken effect.
var ErrUnconfirmed = errors.New("no node has confirmed the command")

var temporary = regexp.MustCompile("^(NOLEADER|NOTLEADER|UNCERTAIN|OOM|READONLY)")

type Job struct {
	ID     string
	Fields map[string]string
}

// RetryLater fails a job with a delay of your choice. After any other error, the queue's backoff applies.
type RetryLater struct {
	Reason string
	Delay  time.Duration
}

func (e RetryLater) Error() string { return e.Reason }

// Postpone runs the job again after a delay without using an attempt, as after an HTTP 429.
type Postpone struct{ Delay time.Duration }

func (Postpone) Error() string { return "postponed" }

// Queue sends and runs the jobs of a quorumlog queue, through any node that answers. Goroutines can share one.
type Queue struct {
	stream, group string
	nodes         []*redis.Client
	current       atomic.Int64
}

func NewQueue(stream, group string) (*Queue, error) {
	var secure *tls.Config
	if path := os.Getenv("QUORUMLOG_TLS_CA"); path != "" {
		ca, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		secure = &tls.Config{RootCAs: x509.NewCertPool()}
		if !secure.RootCAs.AppendCertsFromPEM(ca) {
			return nil, fmt.Errorf("%s has no certificate", path)
		}
	}
	q := &Queue{stream: stream, group: group}
	servers := cmp.Or(os.Getenv("QUORUMLOG_SERVERS"), "127.0.0.1:6500,127.0.0.1:6501,127.0.0.1:6502")
	for server := range strings.SplitSeq(servers, ",") {
		if server = strings.TrimSpace(server); strings.Contains(server, "://") {
			address, err := url.Parse(server)
			if err != nil || address.User != nil {
				return nil, errors.New("a server must be host:port or redis[s]://host:port, without a user or a password")
			}
			server = net.JoinHostPort(address.Hostname(), cmp.Or(address.Port(), "6379"))
			if address.Scheme == "rediss" && secure == nil {
				secure = &tls.Config{}
			}
		}
		q.nodes = append(q.nodes, redis.NewClient(&redis.Options{Addr: server, TLSConfig: secure,
			Username: os.Getenv("QUORUMLOG_USER"), Password: os.Getenv("QUORUMLOG_PASSWORD"),
			Protocol: 2, ReadTimeout: 5 * time.Second, MaxRetries: -1, DialerRetries: 1}))
	}
	return q, nil
}

// Send adds a job and returns its ID.
// The key is remembered for 100 seconds, even if you cancel the job. Sending it again in that time adds nothing.
func (q *Queue) Send(ctx context.Context, key string, fields map[string]string, delay time.Duration) (string, error) {
	// A stream remembers only 100 IDs per producer. With the key as the producer, other jobs can't displace it.
	add := []any{"XADD", q.stream, "NOMKSTREAM", "IDMP", key, 1, "*"}
	for name, value := range fields {
		add = append(add, name, value)
	}
	if delay > 0 {
		add[1] = q.stream + ":later"
		add = append(add, "at", fmt.Sprintf("+%dms", milliseconds(delay)))
	}
	id, err := retry(ctx, func() (any, error) { return q.attempt(add) })
	if err != nil {
		return "", err
	} else if id == nil {
		return "", fmt.Errorf("%s does not exist; run 'queue create'", add[1])
	}
	return id.(string), nil
}

// Cancel cancels a delayed job, which needs the right trim. False means that it was gone, perhaps by a repeat of this call.
func (q *Queue) Cancel(ctx context.Context, id string) (bool, error) {
	count, err := retry(ctx, func() (any, error) { return q.attempt([]any{"XDEL", q.stream + ":later", id}) })
	return count == int64(1), err
}

// Work runs one job at a time until the context ends, and finishes the last one.
func (q *Queue) Work(ctx context.Context, handle func(Job) error) error {
	me := "worker-" + rand.Text()
	read := []any{"XREADGROUP", "GROUP", q.group, me, "COUNT", 1, "BLOCK", 1000, "STREAMS", q.stream, ">"}
	ackStart, err := q.prepare(me)
	for ; errors.Is(err, ErrUnconfirmed); ackStart, err = q.prepare(me) {
		if ctx.Err() != nil {
			return nil
		}
	}
	if err != nil {
		return err
	}
	var ack [][]any // It is sent with every read until a node confirms it.
	for ctx.Err() == nil {
		reply, err := q.attempt(append(ack, read)...)
		if errors.Is(err, ErrUnconfirmed) {
			continue
		} else if err != nil {
			return err
		}
		ack = nil
		if reply == nil {
			continue
		}
		job := parseJob(reply)
		if failure := q.run(handle, job, me); failure == nil {
			ack = [][]any{append(ackStart, job.ID)}
		} else if err := q.fail(job, me, failure); err != nil && !errors.Is(err, ErrUnconfirmed) {
			return err
		}
	}
	if ack != nil {
		if _, err := retry(context.Background(), func() (any, error) { return q.attempt(ack...) }); err != nil {
			return fmt.Errorf("the last job may run again: %w", err)
		}
	}
	_, _ = q.attempt([]any{"XGROUP", "DELCONSUMER", q.stream, q.group, me})
	return nil
}

// prepare checks that the group exists, and returns an XACK without its ID.
func (q *Queue) prepare(me string) ([]any, error) {
	reply, err := q.attempt([]any{"XPENDING", q.stream, q.group}, []any{"XINFO", "CONFIG", q.stream, q.group})
	policy, _ := reply.([]any)
	// Under a limit or an order, a late XACK would start the next job too early. Otherwise it saves an attempt.
	if slices.Contains(policy, "maxpending") || slices.Contains(policy, "orderby") {
		return []any{"XACK", q.stream, q.group, "IFOWNER", me}, nil
	}
	return []any{"XACK", q.stream, q.group}, err
}

func (q *Queue) Close() {
	for _, node := range q.nodes {
		_ = node.Close()
	}
}

func (q *Queue) run(handle func(Job) error, job Job, me string) error {
	done := make(chan error)
	go func() {
		defer func() {
			if cause := recover(); cause != nil {
				done <- fmt.Errorf("panic: %v", cause)
			}
		}()
		done <- handle(job)
	}()
	for {
		select {
		case err := <-done:
			return err
		case <-time.After(time.Second):
			if _, err := q.ifMine(job, me, []any{"XCLAIM", q.stream, q.group, me, 0, job.ID, "JUSTID"}); err != nil {
				log.Println("cannot renew", job.ID, err)
			}
		}
	}
}

func (q *Queue) fail(job Job, me string, failure error) error {
	reason := fmt.Sprintf("%.1024s", failure)
	log.Println("failed", job.ID, reason)
	nack := []any{"XNACK", q.stream, q.group, "FAIL", "IDS", 1, job.ID, "REASON", reason}
	const maxDelay = 366 * 24 * time.Hour
	var later RetryLater
	var postpone Postpone
	if errors.As(failure, &postpone) {
		nack[3] = "SILENT"
		nack = append(nack, "DELAY", milliseconds(min(postpone.Delay, maxDelay)))
	} else if errors.As(failure, &later) {
		nack = append(nack, "DELAY", milliseconds(min(later.Delay, maxDelay)))
	}
	_, err := retry(context.Background(), func() (any, error) { return q.ifMine(job, me, nack) })
	return err
}

// After a timeout, XCLAIM and XNACK would take the job away from its next worker.
func (q *Queue) ifMine(job Job, me string, command []any) (any, error) {
	return q.attempt(append(command, "IFOWNER", me))
}

// attempt sends one pipeline and returns its last reply, or chooses the next node and returns ErrUnconfirmed.
func (q *Queue) attempt(commands ...[]any) (any, error) {
	ctx := context.Background() // A canceled read could drop a job that is on its way.
	node := q.current.Load()
	pipeline := q.nodes[node].Pipeline()
	var last *redis.Cmd
	for _, command := range commands {
		last = pipeline.Do(ctx, command...)
	}
	_, err := pipeline.Exec(ctx)
	var refusal redis.Error
	if err == nil || errors.Is(err, redis.Nil) {
		return last.Val(), nil
	} else if errors.As(err, &refusal) && !temporary.MatchString(refusal.Error()) {
		return nil, err
	}
	log.Println("trying the next node:", err)
	q.current.Store((node + 1) % int64(len(q.nodes)))
	time.Sleep(200 * time.Millisecond)
	return nil, fmt.Errorf("%w: %w", ErrUnconfirmed, err)
}

func retry(ctx context.Context, attempt func() (any, error)) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute) // It ends before the stream forgets a job's key.
	defer cancel()
	for {
		if reply, err := attempt(); !errors.Is(err, ErrUnconfirmed) || ctx.Err() != nil {
			return reply, err
		}
	}
}

// milliseconds rounds up, so that no job runs early.
func milliseconds(delay time.Duration) int64 {
	return (max(delay, 0) + time.Millisecond - 1).Milliseconds()
}

// The reply is [[stream, [[id, [name, value, ...]]]]].
func parseJob(reply any) Job {
	message := reply.([]any)[0].([]any)[1].([]any)[0].([]any)
	job := Job{ID: message[0].(string), Fields: map[string]string{}}
	for words := message[1].([]any); len(words) > 0; words = words[2:] {
		job.Fields[words[0].(string)] = words[1].(string)
	}
	return job
}
