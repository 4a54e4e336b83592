// The scenario of ../scenario.test.ts in Go.
package main

import (
	"bufio"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"strings"
	"time"
)

var stopping, drained = make(chan struct{}), make(chan struct{})

// The optional header is given as its name and its value.
func send(method, path, body string, header ...string) (*http.Response, error) {
	request, _ := http.NewRequest(method, os.Getenv("URL")+path, strings.NewReader(body))
	request.Header.Set("Authorization", "Bearer "+os.Getenv("TOKEN"))
	if len(header) > 0 {
		request.Header.Set(header[0], header[1])
	}
	return http.DefaultClient.Do(request)
}

func sendUntilAnswered(method, path, body string, header ...string) (*http.Response, string) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		if answer, err := send(method, path, body, header...); err == nil {
			text, err := io.ReadAll(answer.Body)
			answer.Body.Close()
			if err == nil && answer.StatusCode < 500 {
				return answer, strings.TrimSpace(string(text))
			}
		}
	}
}

// Returns nil if the stream has ended properly.
func eachLine(path string, handle func(line string) error) error {
	answer, err := send("GET", path, "")
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != 200 {
		return fmt.Errorf("GET %s: %s", path, answer.Status)
	}
	for lines := bufio.NewReader(answer.Body); ; {
		line, err := lines.ReadString('\n')
		if err == io.EOF {
			return nil
		}
		if err == nil && line != "\n" {
			err = handle(strings.TrimSuffix(line, "\n"))
		}
		if err != nil {
			return err
		}
	}
}

func appendOrders() {
	for n := 0; ; n++ {
		for _, order := range []int{n, n / 2} {
			body, key := fmt.Sprint(order, " ", os.Getenv("TEXT")), fmt.Sprint("order-", order)
			answer, text := sendUntilAnswered("POST", "/topics/orders", body, "Idempotency-Key", key)
			fmt.Println("appended", order, answer.StatusCode, text)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

func export() error {
	fmt.Println("export-begun")
	err := eachLine("/topics/archive?live=0", func(line string) error {
		fmt.Println("exported", line)
		<-drained
		return nil
	})
	if err != nil {
		return err
	}
	fmt.Println("export-ended")
	select {}
}

func read() error {
	return eachLine("/topics/orders?reader=billing", func(line string) error {
		fmt.Println("read", line)
		sendUntilAnswered("PUT", "/topics/orders/readers/billing", line)
		return nil
	})
}

func work() error {
	return eachLine("/topics/orders?group=packers", func(line string) error {
		fmt.Println("job", line)
		if strings.Contains(line, `"text":"10 `) {
			<-stopping
		}
		answer, err := send("PUT", "/topics/orders/groups/packers", line)
		if err != nil {
			return err
		}
		answer.Body.Close()
		if answer.StatusCode != 204 {
			return fmt.Errorf("confirmation: %s", answer.Status)
		}
		return nil
	})
}

func repeat(task func() error) {
	for ; ; time.Sleep(100 * time.Millisecond) {
		if err := task(); err != nil {
			fmt.Println("failed", err)
		}
	}
}

func getValue() string {
	answer, text := sendUntilAnswered("GET", "/tables/accounts/anna", "")
	fmt.Println("value", text)
	fmt.Println("tag", answer.Header.Get("ETag"))
	return strings.TrimPrefix(answer.Header.Get("ETag"), "W/")
}

func setValue(number int64, condition ...string) {
	answer, _ := sendUntilAnswered("PUT", "/tables/accounts/anna", fmt.Sprintf(`{"id":%d}`, number), condition...)
	fmt.Println("changed", answer.StatusCode)
}

func main() {
	go appendOrders()
	go repeat(export)
	go repeat(read)
	go repeat(work)
	setValue(1<<53+1, "If-None-Match", "*")
	tag := getValue()
	input := bufio.NewScanner(os.Stdin)
	input.Scan() // The node has got SIGTERM.
	close(stopping)
	input.Scan() // The node's drain time is over.
	close(drained)
	input.Scan() // The node runs again.
	getValue()
	for _, match := range []string{"W/" + tag, tag, tag} {
		setValue(math.MaxInt64, "If-Match", match)
	}
	getValue()
	input.Scan() // The goroutines go on until the test ends this program.
}
