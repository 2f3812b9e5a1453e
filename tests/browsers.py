"""Headless Chromium and Firefox, for tests that use pages as a reader would.

Selenium always gets the path of a driver. Without one, it would start Selenium Manager, which downloads programs.
"""

import json
import shutil
import socket
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest


def find_program(*names: str) -> str | None:
    return next(filter(None, map(shutil.which, names)), None)


CHROMIUM = find_program("chromium", "chromium-browser", "google-chrome")
CHROMEDRIVER = find_program("chromedriver")
FIREFOX = find_program("firefox-esr", "firefox")
GECKODRIVER = find_program("geckodriver")

needs_chromium = pytest.mark.skipif(
    not (CHROMIUM and CHROMEDRIVER), reason="no Chromium with its driver (Debian: chromium, chromium-driver)"
)
needs_firefox = pytest.mark.skipif(
    not (FIREFOX and GECKODRIVER), reason="no Firefox with its driver (Debian: firefox-esr; conda-forge: geckodriver)"
)

PHONE = (390, 844)
DESK = (1300, 900)


@dataclass
class Chromium:
    """A running Chromium. Its DevTools protocol can emulate a phone, and its log has the blocked resources."""

    driver: Any

    def emulate(self, size: tuple[int, int], theme: str, medium: str = "screen") -> None:
        metrics = {"width": size[0], "height": size[1], "deviceScaleFactor": 1, "mobile": size == PHONE}
        self.driver.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", metrics)
        features = [{"name": "prefers-color-scheme", "value": theme}]
        self.driver.execute_cdp_cmd("Emulation.setEmulatedMedia", {"media": medium, "features": features})

    def take_complaints(self) -> list[str]:
        return [entry["message"] for entry in self.driver.get_log("browser") if entry["level"] in ("SEVERE", "WARNING")]


@dataclass
class Firefox:
    """A running Firefox. Scripts in its own window set up the tab and read the console.

    WebDriver BiDi has no themes or print medium in Firefox, and its thread would make the forks of a check unsafe.
    """

    driver: Any

    def emulate(self, size: tuple[int, int], theme: str, medium: str = "screen") -> None:
        self._run_privileged(
            """const [width, height, theme, medium] = arguments, tab = gBrowser.selectedBrowser;
            Object.assign(tab.style, {width: `${width}px`, height: `${height}px`});
            Services.prefs.setIntPref("layout.css.prefers-color-scheme.content-override", {dark: 0, light: 1}[theme]);
            tab.browsingContext.mediumOverride = medium;""",
            *size,
            theme,
            medium,
        )

    def take_complaints(self) -> list[str]:
        return list(
            self._run_privileged("""const messages = Services.console.getMessageArray();
                Services.console.reset();
                return messages
                    .filter(each => each instanceof Ci.nsIScriptError && each.sourceName.startsWith("file:"))
                    .map(String);""")
        )

    def _run_privileged(self, script: str, *arguments: object) -> Any:
        with self.driver.context(self.driver.CONTEXT_CHROME):
            return self.driver.execute_script(script, *arguments)


type Browser = Chromium | Firefox


@contextmanager
def start_chromium(profile: Path) -> Iterator[Chromium]:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service

    options = webdriver.ChromeOptions()
    options.binary_location = str(CHROMIUM)
    for flag in ("headless", "no-sandbox", "disable-gpu", "disable-dev-shm-usage", "disable-component-update"):
        options.add_argument(f"--{flag}")
    for flag in ("disable-background-networking", "disable-quic", "disable-sync", "no-first-run"):
        options.add_argument(f"--{flag}")
    options.add_argument("--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1")  # tests stay on this machine
    options.add_argument(f"--user-data-dir={profile}")
    options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
    with webdriver.Chrome(options=options, service=Service(CHROMEDRIVER)) as driver:
        yield Chromium(driver)


@contextmanager
def start_firefox(profile: Path) -> Iterator[Firefox]:
    from selenium import webdriver
    from selenium.webdriver.firefox.service import Service

    options = webdriver.FirefoxOptions()
    options.binary_location = str(FIREFOX)
    options.add_argument("--headless")
    service = Service(GECKODRIVER, service_args=["--allow-system-access", "--profile-root", str(profile)])
    with socket.socket() as proxy:  # tests stay on this machine: the port is reserved, and refuses all connections
        proxy.bind(("127.0.0.1", 0))
        options.preferences.update({
            "network.proxy.type": 1,
            "network.proxy.socks": "127.0.0.1",
            "network.proxy.socks_port": proxy.getsockname()[1],
            "network.proxy.allow_bypass": False,
            "network.proxy.failover_direct": False,
            "network.dns.disabled": True,
            "network.trr.mode": 5,  # no DNS over HTTPS
        })  # fmt: skip
        with webdriver.Firefox(options=options, service=service) as driver:
            yield Firefox(driver)


class Window:
    """A browser window with a page: its address, its size, and the light or dark theme."""

    def __init__(self, browser: Browser, page: Path | str, size: tuple[int, int] = DESK, theme: str = "light") -> None:
        self.browser = browser
        self.driver = browser.driver
        browser.emulate(size, theme)
        self.driver.get("about:blank")
        self.driver.get(page.as_uri() if isinstance(page, Path) else page)

    def ask(self, script: str) -> Any:
        return self.driver.execute_script(f"return {script}")

    def press(self, *keys: str) -> None:
        from selenium.webdriver.common.action_chains import ActionChains

        for key in keys:
            ActionChains(self.driver).send_keys(key).perform()

    def click(self, selector: str) -> None:
        from selenium.webdriver.common.by import By

        found = [e for e in self.driver.find_elements(By.CSS_SELECTOR, selector) if e.is_displayed()]
        self.driver.execute_script("arguments[0].scrollIntoView({block: 'center'})", found[0])
        found[0].click()

    def text(self, selector: str) -> str:
        return str(self.ask(f"document.querySelector({json.dumps(selector)}).innerText"))

    def count(self, selector: str) -> int:
        return int(self.ask(f"document.querySelectorAll({json.dumps(selector)}).length"))

    def complaints(self) -> list[str]:
        """Return the browser's errors for the page, such as script errors and blocked resources."""
        return self.browser.take_complaints()
