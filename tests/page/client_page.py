"""The page of a served cluster in a window of its own, as a visitor uses it."""
import base64
import json
import os
import re
from pathlib import Path

from browser import Browser
from serving import eventually

PHONE, DESKTOP = (390, 844), (1280, 800)
PICTURES = os.environ.get("PICTURES")  # a folder for screenshots


class Window(Browser):
    def __init__(self, browser, url, size=PHONE):
        self.call = browser.call
        self.target = self.call("Target.createTarget", url="about:blank", newWindow=True)["targetId"]
        self.session = self.call("Target.attachToTarget", targetId=self.target, flatten=True)["sessionId"]
        self.page("Emulation.setFocusEmulationEnabled", enabled=True)
        self.resize(size)
        self.page("Page.navigate", url=url)

    def resize(self, size):
        self.width = size[0]
        self.page("Emulation.setDeviceMetricsOverride", width=size[0], height=size[1], deviceScaleFactor=1,
                  mobile=False)

    def close(self):
        self.call("Target.closeTarget", targetId=self.target)

    def text(self, selector="body"):
        return self.run(f"[...document.querySelectorAll({json.dumps(selector)})]"
                        ".filter(e => e.getClientRects().length).map(e => e.innerText).join('\\n')")

    def shows(self, pattern, selector="body"):
        return eventually(lambda: re.search(pattern, self.text(selector), re.S),
                          lambda: f"{pattern} in {selector}:\n{self.text()}")

    def submit(self, kind, **fields):
        """Fills in a form and presses its button."""
        form = f".own:not([hidden]) form[data-type={kind}]"
        for name, value in fields.items():
            self.run(f"{{const e = document.querySelector('{form} [name={name}]'); e.focus(); e.select()}}")
            self.page("Input.insertText", text=str(value))
        self.run(f"document.querySelector('{form} button').click()")

    def send(self, kind, **fields):
        """Returns the request's entry in the history, once it has ended."""
        self.submit(kind, **fields)
        return self.shows(".+", ".entry:first-child:not(.waiting)")[0]

    def succeeds(self, kind, **fields):
        """On a busy machine, a healthy node may time out too."""
        return eventually(lambda: re.search("Succeeded.*", self.send(kind, **fields), re.S), self.text)[0]

    def picture(self, name):
        assert self.run("document.documentElement.scrollWidth") <= self.width, "the page is wider than the screen"
        assert self.run("[...document.querySelectorAll('.value:has(> .large)')]"
                        ".every(e => e.scrollHeight <= e.clientHeight)"), "a number has a scroll bar"
        if not PICTURES:
            return
        height = self.run("Math.ceil(document.body.getBoundingClientRect().height)")
        shot = self.page("Page.captureScreenshot", captureBeyondViewport=True,
                         clip={"x": 0, "y": 0, "width": self.width, "height": height, "scale": 1})
        Path(PICTURES, f"{name}.png").write_bytes(base64.b64decode(shot["data"]))
