// Checks a history with Porcupine, and prints how many milliseconds that took. Each line of the
// file is an operation: its call, its return, its kind, its key, and the value that was written or
// read.
package main

import (
	"fmt"
	"hash/maphash"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const limit = 20 * time.Second

type action struct{ kind, key, value string }

var seed = maphash.MakeSeed()

var model = porcupine.Model{
	Partition: func(history []porcupine.Operation) [][]porcupine.Operation {
		byKey := map[string][]porcupine.Operation{}
		for _, operation := range history {
			key := operation.Input.(action).key
			byKey[key] = append(byKey[key], operation)
		}
		var parts [][]porcupine.Operation
		for _, part := range byKey {
			parts = append(parts, part)
		}
		return parts
	},
	Init: func() interface{} { return "" },
	// Without a hash, Porcupine compares a state with all others that the same operations led to.
	Hash: func(state interface{}) uint64 { return maphash.String(seed, state.(string)) },
	Step: func(state, input, _ interface{}) (bool, interface{}) {
		switch did := input.(action); did.kind {
		case "get":
			return did.value == state.(string), state
		case "put":
			return true, did.value
		default:
			return true, state.(string) + did.value
		}
	},
}

func main() {
	text, err := os.ReadFile(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	var history []porcupine.Operation
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		fields := strings.SplitN(line, "\t", 5)
		called, _ := strconv.ParseInt(fields[0], 10, 64)
		returned, _ := strconv.ParseInt(fields[1], 10, 64)
		input := action{fields[2], fields[3], fields[4]}
		history = append(history, porcupine.Operation{Input: input, Call: called, Return: returned})
	}
	began := time.Now()
	if porcupine.CheckOperationsTimeout(model, history, limit) == porcupine.Unknown {
		fmt.Println("over", limit)
		return
	}
	fmt.Println(time.Since(began).Seconds() * 1000)
}
