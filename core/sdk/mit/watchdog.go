package labrpc

import (
	"fmt"
	"regexp"
	"runtime"
	"sort"
	"strings"
	"sync"
	"time"
)

// Time is counted in ticks, so that a pause of the whole node does not look like a deadlock.
const (
	pollInterval = 200 * time.Millisecond
	blockedTicks = 5
	waitsShown   = 3
)

// A call of one of the student's methods.
type visit struct {
	method string
	ticks  int
}

var visits struct {
	sync.Mutex
	open []*visit // oldest first
	last string   // the method that returned last
}

func watch(method string, run func()) {
	v := &visit{method: method}
	visits.Lock()
	visits.open = append(visits.open, v)
	visits.Unlock()
	run()
	visits.Lock()
	defer visits.Unlock()
	visits.last = method
	for i, other := range visits.open {
		if other == v {
			visits.open = append(visits.open[:i], visits.open[i+1:]...)
			return
		}
	}
}

func keepWatching() {
	for range time.Tick(pollInterval) {
		reportSoon()
		visits.Lock()
		if len(visits.open) > 0 {
			if visits.open[0].ticks++; visits.open[0].ticks == blockedTicks {
				warnOfBlock(visits.open[0].method, visits.last)
			}
		}
		visits.Unlock()
	}
}

func warnOfBlock(method, last string) {
	question := "Does one of these hold the lock, or is an Unlock missing?"
	if _, isHandler := kinds[last]; isHandler || last == "Start" || last == "Snapshot" {
		question = "Does one of these hold the lock, or did " + last + " return without Unlock?"
	}
	if method == "Make" {
		question = "Does Make leave all waiting to goroutines?"
	}
	warn("%s is blocked in %s: %s. %s", self, method, strings.Join(findWaits(), "; "), question)
}

// Go does not record who holds a mutex. These are the ways to wait, with the likeliest for a holder first.
var waitKinds = []struct {
	sign, text string
	depth      int // of the student's frames, at least
}{
	{"[chan send", "waits to send on a channel", 1},
	{"Mutex).", "waits for a lock", 2},
	{"[chan receive", "waits to receive from a channel", 1},
	{"WaitGroup).Wait", "waits for a WaitGroup", 1},
	{"ClientEnd).Call", "waits in Call", 1},
	{"Mutex).", "waits for a lock", 1},
	{"", "waits", 1},
}

// Where the student's goroutines wait.
func findWaits() (waits []string) {
	frame := regexp.MustCompile(`(?m)^\S*/raft1?\.(?:\(\S+\)\.)?(\w+)\S*\(.*\n\t.*/(\S+\.go:\d+)`)
	dump, ranks := make([]byte, 1<<20), map[string]int{}
	for _, goroutine := range strings.Split(string(dump[:runtime.Stack(dump, true)]), "\n\n") {
		frames := frame.FindAllStringSubmatch(goroutine, 2)
		for rank, kind := range waitKinds {
			if len(frames) < kind.depth || !strings.Contains(goroutine, kind.sign) {
				continue
			}
			text := fmt.Sprintf("%s %s at %s", frames[0][1], kind.text, frames[0][2])
			if len(frames) > 1 {
				text += ", called from " + frames[1][2]
			}
			if _, isKnown := ranks[text]; !isKnown {
				ranks[text], waits = rank, append(waits, text)
			}
			break
		}
	}
	sort.SliceStable(waits, func(i, k int) bool { return ranks[waits[i]] < ranks[waits[k]] })
	if len(waits) > waitsShown {
		return waits[:waitsShown]
	}
	return waits
}

// At the end of a call. If GetState never returns, the cause is a deadlock, which keepWatching reports.
func checkLockInCall(method string, reported chan struct{}) {
	select {
	case <-reported:
	default:
		go func() {
			<-reported
			warn("GetState was blocked during a whole Call of %s. Is the lock held across a Call or a sleep?", method)
		}()
	}
}
