"""Delivers each order once. It uses the node beside it over HTTP, which remembers how far it is."""
import json, os, select, time
from http.client import HTTPConnection, HTTPException

# One connection carries the events. The other connection stays open for all further requests.
stream, node = (HTTPConnection("127.0.0.1:7400", timeout=60) for _ in range(2))

def ask(connection, method, path, body=None, headers={}):
    connection.request(method, "/topics/" + path, body, {"Authorization": "Bearer " + os.environ["TOKEN"], **headers})
    answer = connection.getresponse()
    if answer.status >= 300: raise HTTPException(answer.read().decode())
    return answer

def send(method, path, body, headers={}):
    if node.sock and select.select([node.sock], [], [], 0)[0]: node.close()  # the node has closed an idle connection
    ask(node, method, path, body, headers).read()

while True:
    try:
        for line in ask(stream, "GET", "orders?reader=delivery"):
            if line.isspace(): continue  # an empty line is a keep-alive
            event = json.loads(line)
            order = json.loads(event["text"])
            send("POST", "delivered", json.dumps(order), {"Idempotency-Key": event["id"]})
            send("PUT", "orders/readers/delivery", line)
            print("delivered to", order["address"], flush=True)
    except (OSError, HTTPException, ValueError) as error:
        print(error, flush=True)
    stream.close(); node.close(); time.sleep(1)
