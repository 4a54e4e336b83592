"""Adjusts Schemathesis for openapi.test.ts: its requests must end and reach existing things, and it must read lines of JSON."""
import json, os, zlib
import schemathesis

# Random names are nearly always refused. These names exist on the node, so the successful answers are checked, too.
EXISTING = {"topic": "orders", "key": "tea", "reader": "billing", "group": "packers", "target": "clerk", "operation": "price"}
TAKES_AN_EVENT = ("readAfter", "confirm", "finish")
LINES = "application/x-ndjson"
# These headers lead to other kinds of answers, and Schemathesis cannot guess them. `after_call` adds the newest ETag.
other_headers = {"read": {"Accept": "text/event-stream"}}


@schemathesis.hook
def before_load_schema(context, document):
    """Gives the schemas of streams the form that Schemathesis expects, so that it validates each event."""
    # The stream of a page never ends.
    del document["paths"]["/watch"]
    for path in document["paths"].values():
        for operation in path.values():
            content = operation["responses"].get("200", {}).get("content", {})
            if LINES not in content:
                continue
            # The description has the schema of one line, but Schemathesis validates the list of all lines.
            event = content[LINES]["schema"]
            content[LINES]["schema"] = {"type": "array", "items": event}
            # The description calls all server-sent events together a string, but Schemathesis validates each event as an object.
            if "text/event-stream" in content:
                data = {"type": "string", "contentMediaType": "application/json", "contentSchema": event}
                content["text/event-stream"]["schema"] = {"type": "object", "properties": {"data": data}}


@schemathesis.deserializer(LINES)
def parse_lines(context, response):
    return [json.loads(line) for line in response.content.split(b"\n") if line]


@schemathesis.hook
def before_call(context, case, kwargs):
    operation = case.operation.definition.raw["operationId"]
    query = case.query = dict(case.query or {})
    # The checksum selects half of the requests, and the same ones when Schemathesis repeats a request.
    checksum = zlib.crc32(repr((case.path_parameters, query)).encode())
    if case.path_parameters and checksum % 2 == 0:
        case.path_parameters = {name: EXISTING[name] for name in case.path_parameters}
        query.pop("mesh", None)
        if operation in TAKES_AN_EVENT:
            case.body, case.media_type = os.environ["EVENT"].encode(), "application/json"
        if operation == "receipts":
            case.body, case.media_type = {"ids": [json.loads(os.environ["EVENT"])["id"]]}, "application/json"
        if checksum % 4 == 0 and operation in other_headers:
            case.headers = {**(case.headers or {}), **other_headers[operation]}
    # Live streams and the streams of groups never end.
    if operation in ("read", "readAfter"):
        query["live"] = "0"
        query.pop("group", None)


@schemathesis.hook
def after_call(context, case, response):
    """Remembers the ETag. Also records the status, so that the test can check that each operation has succeeded at least once."""
    if "etag" in response.headers and case.path_parameters == {"topic": EXISTING["topic"], "key": EXISTING["key"]}:
        other_headers["value"] = {"If-None-Match": response.headers["etag"][0]}
    with open(os.environ["STATUS_FILE"], "a") as file:
        print(case.operation.definition.raw["operationId"], response.status_code, file=file)
