#!/usr/bin/env python3
"""Virtual time with system calls that few programs make, and where the kernel refuses one that dlab makes."""
from harness import ROOT, Case, main, run
from maelstrom_case import needs_virtual_time


@needs_virtual_time
class RareCalls(Case):
    def setUp(self):
        super().setUp()
        run("cc", "-o", "calls", ROOT / "tests/nodes/rare_calls.c", "-lpthread", cwd=self.work)

    def test_futex_wake_op(self):
        self.assertEqual(self.dlab("warp -- ./calls wake-op"), "woke 0, word 7\nwoke 1, word 9\n")

    def test_futex2_cannot_wait_by_the_real_clock(self):
        self.assertEqual(self.dlab("warp -- ./calls futex2").split(), ["ENOSYS"] * 4)

    def test_mappings_repeat_without_control_of_address_randomization(self):
        addresses = {self.dlab("warp -- ./calls address", prefix=["./calls", "randomized"]) for _ in range(3)}
        self.assertEqual(len(addresses), 1, addresses)
        self.assertRegex(addresses.pop(), r"^0x[0-9a-f]+\n$")


if __name__ == "__main__":
    main()
