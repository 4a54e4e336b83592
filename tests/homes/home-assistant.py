"""Runs the real core of Home Assistant with its real integration `mqtt`.

Usage: home-assistant.py CONFIG_DIRECTORY MQTT_PORT HTTP_PORT

Each change of a state is printed as a line of JSON. Each line of standard input calls a service. The program ends with its input.
The command `hass` is not used, because it always loads the frontend, analytics and other integrations that use the network.
"""

import asyncio
import json
import logging
import sys
from pathlib import Path

from homeassistant import auth, bootstrap, config_entries, core, core_config, loader
from homeassistant.const import EVENT_STATE_CHANGED
from homeassistant.setup import async_setup_component

LOOPBACK = "127.0.0.1"


def allow_only_loopback(event, args):
    """Refuses every other address. Home Assistant looks for its own public address at the start, and then falls back to loopback."""
    if event in ("socket.connect", "socket.sendto") and isinstance(args[1], tuple):
        host = args[1][0]
    elif event in ("socket.getaddrinfo", "socket.gethostbyname"):
        host = args[0]
    else:
        return
    if host not in (LOOPBACK, "::1"):
        raise PermissionError(f"this test allows only loopback, not {host}")


@core.callback
def print_state(event):
    state = event.data["new_state"]
    print(json.dumps({"id": event.data["entity_id"], "state": state.state if state else "removed"}), flush=True)


async def start(directory, http_port):
    # The integration `mqtt` reads this file, and fails without it.
    Path(directory, "configuration.yaml").touch()
    hass = core.HomeAssistant(directory)
    hass.config.skip_pip = True
    config = {"http": {"server_host": [LOOPBACK], "server_port": http_port}}
    loader.async_setup(hass)
    hass.config_entries = config_entries.ConfigEntries(hass, config)
    await bootstrap.async_load_base_functionality(hass)
    await core_config.async_process_ha_core_config(hass, {})
    hass.auth = await auth.auth_manager_from_config(hass, [], [])
    for domain in ("homeassistant", "http"):
        if not await async_setup_component(hass, domain, config):
            raise RuntimeError(f"the integration {domain} did not start")
    await hass.async_start()
    return hass


async def add_broker(hass, port):
    """Fills in the same dialog as a user who adds the integration."""
    flows = hass.config_entries.flow
    dialog = await flows.async_init("mqtt", context={"source": config_entries.SOURCE_USER})
    result = await flows.async_configure(dialog["flow_id"], {"broker": LOOPBACK, "port": port})
    if result["type"] != "create_entry":
        raise RuntimeError(f"the broker was not accepted: {result.get('errors')}")
    if result["result"].state is not config_entries.ConfigEntryState.LOADED:
        raise RuntimeError("the integration mqtt did not start")


async def main(directory, mqtt_port, http_port):
    hass = await start(directory, int(http_port))
    hass.bus.async_listen(EVENT_STATE_CHANGED, print_state)
    await add_broker(hass, int(mqtt_port))
    print(json.dumps({"ready": True}), flush=True)
    while line := await asyncio.to_thread(sys.stdin.readline):
        call = json.loads(line)
        await hass.services.async_call(call["domain"], call["service"], {"entity_id": call["id"]})
    await hass.async_stop()


logging.basicConfig(level=logging.WARNING, format="%(asctime)s %(levelname)s %(name)s: %(message)s")
sys.addaudithook(allow_only_loopback)
asyncio.run(main(*sys.argv[1:]))
