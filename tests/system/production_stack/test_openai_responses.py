"""A step returns responses of OpenAI's SDK, and a worker that has never made a request replays them."""

from tests.stages import only_if_thorough

pytestmark = only_if_thorough

WORKFLOWS = """
from tests.stages import only_if_thorough
import json

import httpx2
from openai import OpenAI
from pydantic import BaseModel

from django_durable import recv, step, workflow

class City(BaseModel):
    name: str

TEXT = json.dumps({"name": "Paris"})
CHOICE = {"index": 0, "finish_reason": "stop", "message": {"role": "assistant", "content": TEXT}}
CONTENT = {"type": "output_text", "text": TEXT, "annotations": []}
OUTPUT = {"type": "message", "id": "m", "role": "assistant", "status": "completed", "content": [CONTENT]}
BODIES = {
    "/chat/completions": {"id": "c", "object": "chat.completion", "created": 1, "choices": [CHOICE]},
    "/responses": {"id": "r", "object": "response", "created_at": 1, "output": [OUTPUT]},
    "/embeddings": {"object": "list", "data": [{"object": "embedding", "index": 0, "embedding": [0.5]}]},
}

def respond(request):
    print("requested", request.url.path)
    body = {**BODIES[request.url.path], "model": "small", "region": "eu"}
    return httpx2.Response(200, json=body, headers={"x-request-id": "req-1"})

def request_all():
    http_client = httpx2.Client(transport=httpx2.MockTransport(respond))
    client = OpenAI(api_key="unused", base_url="https://provider.invalid", http_client=http_client)
    messages = [{"role": "user", "content": "Name a city."}]
    return [
        client.chat.completions.create(model="small", messages=messages),
        client.chat.completions.parse(model="small", messages=messages, response_format=City),
        client.responses.create(model="small", input=messages),
        client.responses.parse(model="small", input=messages, text_format=City),
        client.embeddings.create(model="small", input="Paris"),
    ]

def describe(responses):
    return [(each.to_dict(warnings=False), each._request_id, each.region) for each in responses]

@step
def ask():
    return request_all()

@workflow
def research():
    responses = ask()
    recv()
    return responses, describe(responses), responses[3].output_parsed
"""
CHECK = """
from app.workflows import City, describe, request_all
from django_durable import retrieve

replayed = retrieve("run").result_now
responses = request_all()
assert replayed == (responses, describe(responses), City(name="Paris")), replayed
"""


def test_a_fresh_worker_replays_equal_responses_without_another_request(project):
    project.write("app/workflows.py", WORKFLOWS)
    project.python("from app.workflows import research; research.using(id='run').enqueue()")
    assert project.manage("run_queues", "--burst").count("requested /") == 5
    project.python("from django_durable import send; send('run', None)")
    assert "requested /" not in project.manage("run_queues", "--burst")
    project.python(CHECK)
