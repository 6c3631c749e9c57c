"""Loads Inquest's tools into OpenAI's and Google's SDKs, and calls them as strict mode would. No model is involved.

Takes a JSON plan as its argument, and prints what each role's SDKs saw and what each call returned.
"""

import asyncio
import json
import sys

import jsonschema
from agents import Agent, RunContextWrapper, set_tracing_disabled
from agents.mcp import MCPServerStreamableHttp
from google import genai


def fill(schema, given, style):
    """Gives every field a value: the given one, or else null or the emptiest value of its type, by `style`."""
    if given is None and style == "null":
        return None
    schema = schema.get("anyOf", [schema])[0]
    kind = schema["type"][0] if isinstance(schema["type"], list) else schema["type"]
    if kind == "object":
        return {name: fill(field, (given or {}).get(name), style) for name, field in schema["properties"].items()}
    if kind == "array":
        return [fill(schema["items"], item, style) for item in given or []]
    if given is not None:
        return given
    return schema["enum"][0] if "enum" in schema else {"string": "", "integer": 0, "number": 0, "boolean": False}[kind]


async def use_role(plan, role):
    url = plan["url"] + ("?schemas=nullable" if role["style"] == "null" else "")
    params = {"url": url, "headers": {"Authorization": f"Bearer {role['token']}"}}
    async with MCPServerStreamableHttp(params, client_session_timeout_seconds=60) as server:
        agent = Agent(name="Test", mcp_servers=[server], mcp_config={"convert_schemas_to_strict": True})
        tools = {tool.name: tool for tool in await agent.get_mcp_tools(RunContextWrapper(None))}
        results = []
        for name, given in role["calls"]:
            schema = tools[name].params_json_schema
            arguments = fill(schema, given, role["style"])
            if role["style"] == "null":
                jsonschema.validate(arguments, schema)
            result = await server.call_tool(name, arguments)
            results.append({"name": name, "failed": result.is_error, "text": result.content[0].text})
        gemini = genai.Client(api_key="unused", http_options={"base_url": plan["gemini"]})
        await gemini.aio.models.generate_content(model="none", contents="Hello", config={"tools": [server.session]})
        return {"strict": [name for name, tool in tools.items() if tool.strict_json_schema], "results": results}


async def main():
    set_tracing_disabled(True)
    plan = json.loads(sys.argv[1])
    json.dump([await use_role(plan, role) for role in plan["roles"]], sys.stdout)


asyncio.run(main())
