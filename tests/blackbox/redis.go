// The Redis client, as docs/store/redis.md describes the port.

package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/logging"
	"github.com/redis/go-redis/v9/maintnotifications"
)

// The history has every error already.
func init() { logging.Disable() }

type redisClient struct{ *redis.Client }

func connectRedis(_ context.Context, n *node) (client, error) {
	return redisClient{redis.NewClient(&redis.Options{
		Addr:                     n.redis,
		MaxRetries:               -1,
		DialerRetries:            1,
		ContextTimeoutEnabled:    true,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})}, nil
}

func (c redisClient) close() { c.Close() }

func (c redisClient) send(ctx context.Context, q request) reply {
	var command []any
	switch q.Kind {
	case get:
		command = []any{"GET", q.Key}
	case put:
		command = []any{"SET", q.Key, q.Value}
	case putIf:
		command = []any{"SET", q.Key, q.Value, "IFEQ", q.If.Value}
		if q.If.Value == "" {
			command = []any{"SET", q.Key, q.Value, "NX"}
		}
	case remove:
		command = []any{"DEL", q.Key}
	case take:
		command = []any{"GETDEL", q.Key}
	case removeIf:
		command = []any{"DELIFEQ", q.Key, q.If.Value}
	case increment:
		command = []any{"INCRBY", q.Key, q.By}
	}
	result, err := c.Do(ctx, command...).Result()
	return classifyRedis(q.Kind, result, err)
}

func classifyRedis(k kind, result any, err error) reply {
	isNil := errors.Is(err, redis.Nil)
	if err != nil && !isNil {
		return failed(redisFailure(err), err)
	}
	text, isText := result.(string)
	number, isNumber := result.(int64)
	switch {
	case (k == get || k == take) && isNil:
		return absent()
	case (k == get || k == take) && isText:
		return found(text, "")
	case (k == put || k == putIf) && text == "OK", k == removeIf && number == 1:
		return reply{Outcome: done}
	case k == putIf && isNil, k == removeIf && isNumber && number == 0:
		return reply{Outcome: mismatch}
	case k == remove && isNumber && (number == 0 || number == 1):
		return reply{Outcome: done, Found: new(number == 1)}
	case k == increment && isNumber:
		return reply{Outcome: done, Value: new(strconv.FormatInt(number, 10))}
	}
	return failed(undocumented, fmt.Sprintf("%#v", result))
}

// The first word of an error reply is its code.
func redisFailure(err error) outcome {
	refusal, isReply := errors.AsType[redis.Error](err)
	if !isReply {
		return unknown
	}
	switch code, _, _ := strings.Cut(refusal.Error(), " "); code {
	case "UNCERTAIN":
		return unknown
	case "TRYAGAIN", "LOADING", "ERR", "WRONGTYPE", "NOAUTH", "WRONGPASS", "NOPERM", "NOPROTO",
		"NOSCRIPT", "EXECABORT":
		return notDone
	}
	return undocumented
}
