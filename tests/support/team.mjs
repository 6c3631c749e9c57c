// A team with an agent: Ada coordinates, Ben owns Metrics, his agent owns Logs, and nobody owns Code.

import { connectHttp, createToken, restClient } from "./agents.mjs";
import { sample, startPrometheusRoom } from "../browser/stub.mjs";

export async function startTeamServer() {
  const server = await startPrometheusRoom(async (request, response) => {
    const name = request.url.includes("buildinfo") ? "buildinfo" : request.url.includes("/label/") ? "label-values" : "range";
    response.writeHead(200, { "content-type": "application/json" }).end(await sample(`prometheus3/${name}.json`));
  });
  const [adasToken, bensToken] = ["Ada", "Ben"].map((user) => createToken(server.data, "Script", { user }));
  const helper = await connectHttp(server.address, createToken(server.data, "Helper", { user: "Ben", agent: true }));

  /** Opens an incident for the team. */
  async function openTeam(title) {
    const { slug } = await restClient(server.address, adasToken).call("/incidents", { title, sources: [], onset: "2026-09-10T13:00:00Z" });
    const [ada, ben] = [adasToken, bensToken].map((token) => restClient(server.address, token, `/incidents/${slug}`));
    for (const name of ["Metrics", "Logs", "Code"]) await ada.call("/streams", { name, source: "prometheus" });
    await ben.call("/streams/metrics/claim", {});
    const agent = {
      call: (name, args) => helper.call(name, { incident: slug, ...args }),
      refuse: (name, args) => helper.refuse(name, { incident: slug, ...args }),
    };
    await agent.call("join_incident", { stream: "logs" });
    const { state } = await (await server.ada.get(`/i/${slug}/state`)).json();
    return { slug, ada, ben, agent, agentId: state.streams.find(({ key }) => key === "logs").owner };
  }

  async function stop() {
    await helper.client.close();
    await server.stop();
  }
  return { server, openTeam, stop };
}
