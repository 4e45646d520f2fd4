package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

func bill(job Job) error {
	quantity, err := strconv.Atoi(job.Fields["quantity"])
	if err != nil {
		return err
	}
	if quantity < 0 {
		return Postpone{Delay: time.Minute}
	}
	if quantity > 100 {
		return RetryLater{Reason: "out of stock", Delay: 2 * time.Second}
	}
	time.Sleep(time.Duration(quantity) * 100 * time.Millisecond) // Do the work here, in a way that is safe to repeat.
	fmt.Println("processed", job.ID, quantity)
	return nil
}

func run(args []string) error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	defer stop()
	queue, err := NewQueue("orders", "billing")
	if err != nil {
		return err
	}
	defer queue.Close()
	if len(args) == 1 && args[0] == "work" {
		return queue.Work(ctx, bill)
	}
	if len(args) == 2 && args[0] == "cancel" {
		found, err := queue.Cancel(ctx, args[1])
		if found {
			fmt.Println("canceled")
		} else if err == nil {
			fmt.Println("not found")
		}
		return err
	}
	if len(args) < 3 || args[0] != "send" {
		return errors.New("usage: billing work | send ORDER QUANTITY [DELAY_MS] | cancel ID")
	}
	var delay time.Duration
	if len(args) > 3 {
		if delay, err = time.ParseDuration(args[3] + "ms"); err != nil {
			return err
		}
	}
	id, err := queue.Send(ctx, args[1], map[string]string{"order": args[1], "quantity": args[2]}, delay)
	if err == nil {
		fmt.Println("sent", id)
	}
	return err
}

func main() {
	log.SetFlags(0)
	if err := run(os.Args[1:]); err != nil {
		log.Fatal(err)
	}
}
