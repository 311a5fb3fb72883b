#!/usr/bin/env python3
"""What dlab requests from rootless Docker and Podman, checked against a mock engine that starts no container."""
import http.server
import json
import os
import socketserver
import threading
import urllib.parse

from harness import BUILD, Case, main

ROOTLESS = {"SecurityOptions": ["name=seccomp,profile=default", "name=rootless"], "CgroupDriver": "none"}


class Handler(http.server.BaseHTTPRequestHandler):
    def respond(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.server.requests.append((self.path, body))
        status, reply = self.server.reply_to(self.path)
        self.send_response_only(status)
        self.send_header("Api-Version", "1.41")
        self.end_headers()
        self.wfile.write(json.dumps(reply).encode())

    do_GET = do_POST = do_DELETE = respond


class MockEngine(socketserver.UnixStreamServer):
    request_queue_size = 64

    def __init__(self, path):
        super().__init__(path, Handler)
        self.requests, self.network_errors, self.info = [], [], {}
        self.builds, self.failing_builds = [], 0

    def reply_to(self, path):
        if path.endswith("/networks/create") and self.network_errors:
            return 500, {"message": self.network_errors.pop()}
        if path.endswith("/start"):
            return 500, {"message": "the mock starts nothing"}
        if "/build?" in path:
            self.builds.append(json.loads(urllib.parse.parse_qs(path)["buildargs"][0]))
            return 200, {"error": "no such host"} if len(self.builds) <= self.failing_builds else {}
        if "/images/dlab-node" in path and len(self.builds) <= self.failing_builds:
            return 404, {"message": "no such image"}
        if "/images/" in path:
            return 200, {"Config": {"Labels": {"org.dlab.agent": (BUILD / "agent_id.h").read_text().split('"')[1]}}}
        return 200, self.info if path.endswith("/info") else {}

    def bodies(self, suffix):
        return [json.loads(body) for path, body in self.requests if path.endswith(suffix)]


class Engines(Case):
    def setUp(self):
        super().setUp()
        os.chmod(self.folder, 0o755)
        self.engine = MockEngine(f"{self.folder}/engine.sock")
        self.env = {"DOCKER_HOST": f"unix://{self.engine.server_address}"}
        threading.Thread(target=self.engine.serve_forever, args=(0.01,), daemon=True).start()
        self.addCleanup(self.engine.server_close)
        self.addCleanup(self.engine.shutdown)

    def start_cluster(self, expected="the mock starts nothing"):
        output = self.dlab("test", "echo", "-t", "one", "--fabric", "docker", "--", "cat", status=None)
        self.assertIn(expected, " ".join(output.split()))

    def test_a_subnet_conflict_moves_on_to_the_next_subnet(self):
        self.engine.network_errors = ["Pool overlaps with other one on this address space",
                                      "subnet 10.199.7.0/24 is already used on the host or by another config"]
        self.start_cluster()
        self.assertEqual(len({b["IPAM"]["Config"][0]["Subnet"] for b in self.engine.bodies("/networks/create")}), 3)

    def test_other_network_errors_are_reported(self):
        self.engine.network_errors = ["no bridge driver"]
        self.start_cluster("no bridge driver")

    def test_volumes_are_created_with_labels_and_a_size(self):
        self.start_cluster()
        [volume] = self.engine.bodies("/volumes/create")
        self.assertIn("org.dlab.run", volume["Labels"])
        self.assertIn(f"nr_blocks={(320 << 20) // os.sysconf('SC_PAGESIZE')},", volume["DriverOpts"]["o"])

    def test_podman_hides_earlier_runs_without_copying_them(self):
        self.engine.info = {"BuildahVersion": "1.28.2"}
        self.start_cluster()
        mounts = self.engine.bodies("-n1")[0]["HostConfig"]["Tmpfs"]
        self.assertIn("notmpcopyup", mounts[os.path.realpath(f"{self.folder}/.dlab")])

    def test_a_node_is_never_the_hosts_root(self):
        self.start_cluster()
        self.assertNotEqual(self.engine.bodies("-n1")[0]["User"].split(":")[0], "0")

    def test_a_rootless_node_has_the_uid_that_maps_to_the_user(self):
        self.engine.info = ROOTLESS
        self.start_cluster()
        [node] = self.engine.bodies("-n1")
        self.assertEqual((node["User"], node["HostConfig"]["CapDrop"]), ("0:0", ["ALL"]))
        self.assertNotIn("CpuShares", self.engine.bodies("-n1-agent")[0]["HostConfig"])

    def start_javascript(self):
        """Returns the output, and the toolchain of each build."""
        output = self.dlab("test", "echo", "-t", "one", "--fabric", "docker", "--", "node", "-e", "0", status=None)
        self.assertIn("the mock starts nothing", output.unwrapped)
        return output.unwrapped, [build.get("TOOLCHAIN") for build in self.engine.builds]

    def test_an_image_gets_the_current_toolchain(self):
        self.assertEqual(self.start_javascript()[1], ["javascript"])

    def test_an_image_gets_debians_tools_if_the_download_fails(self):
        self.engine.failing_builds = 1
        output, toolchains = self.start_javascript()
        self.assertEqual(toolchains, ["javascript", None])
        self.assertRegex(output, "no such host.*Debian's older.*docker rmi dlab-node")

    def test_another_base_downloads_no_toolchain(self):
        self.env["DLAB_BASE_IMAGE"] = "mine"
        self.assertEqual(self.start_javascript()[1], [None])

    def test_doctor_reports_missing_cgroups(self):
        self.engine.info = ROOTLESS
        self.assertRegex(self.dlab("doctor", status=None), r"rootless.*\n--  cgroups")


if __name__ == "__main__":
    main()
