//! Role briefings. They are built from constants and the configuration, so source content never becomes an instruction.

use crate::auth::Client;
use crate::context::Context;
use crate::operation::Access;
use crate::problem::Problem;
use ledger::rules::shows_kafka_views;
use rmcp::model::{GetPromptResult, Prompt, PromptMessage, Role};
use sources::Source;

const RULES: &str = include_str!("prompts/rules.md");
const WITH_SOURCE: &str = include_str!("prompts/with-source.md");
const WITHOUT_SOURCE: &str = include_str!("prompts/without-source.md");
const LOGS: &str = include_str!("prompts/logs.md");
const KAFKA: &str = include_str!("prompts/kafka.md");

struct RolePrompt {
    name: &'static str,
    description: &'static str,
    access: Access,
    text: &'static str,
}

static PROMPTS: [RolePrompt; 2] = [
    RolePrompt {
        name: "coordinator",
        description: "Lead the investigation: ask questions, test hypotheses and write the note.",
        access: Access::Coordinate,
        text: include_str!("prompts/coordinator.md"),
    },
    RolePrompt {
        name: "investigator",
        description: "Work one stream: answer its questions with evidence from its source.",
        access: Access::Query,
        text: include_str!("prompts/investigator.md"),
    },
];

pub(super) fn list(client: &Client) -> Vec<Prompt> {
    let offered = PROMPTS.iter().filter(|prompt| prompt.access.check(client.agent_role()).is_ok());
    offered.map(|prompt| Prompt::new(prompt.name, Some(prompt.description), None)).collect()
}

/// The prompt of the client's role. Readers and people have no workflow, and get only the rules.
pub(crate) fn build_instructions(context: &Context) -> String {
    let role = context.client.agent_role();
    let own = PROMPTS.iter().find(|prompt| role.is_some() && prompt.access.check(role).is_ok());
    own.map_or_else(|| RULES.to_owned(), |prompt| prompt.render(context))
}

impl RolePrompt {
    /// Names only the tools that the client is offered.
    fn render(&self, context: &Context) -> String {
        let name = context.find_stream(None).ok().and_then(|stream| stream.source.clone());
        let source = name.and_then(|name| context.engine().sources.find(&name));
        let mut parts = vec![self.text];
        if self.access == Access::Query {
            parts.extend(choose_method(context, source));
            if let Some(notes) = source.map(Source::notes).filter(|notes| !notes.is_empty()) {
                parts.extend(["The administrator's notes on your source:", notes, ""]);
            }
        }
        parts.push(RULES);
        parts.join("\n")
    }
}

/// How an investigator collects evidence from its kind of source.
fn choose_method(context: &Context, source: Option<&Source>) -> Vec<&'static str> {
    let Some(connector) = source.map(Source::connector) else {
        return vec![WITHOUT_SOURCE];
    };
    match connector.instruct_agent() {
        Some(own) => vec![own],
        None if connector.descriptor().has_documents() => vec![WITH_SOURCE, LOGS],
        None if shows_kafka_views(&context.state) => vec![WITH_SOURCE, KAFKA],
        None => vec![WITH_SOURCE],
    }
}

pub(super) fn get(context: &Context, name: &str) -> Result<GetPromptResult, Problem> {
    let prompt = PROMPTS.iter().find(|prompt| prompt.name == name);
    let prompt = prompt.ok_or_else(|| {
        let known = PROMPTS.each_ref().map(|prompt| prompt.name).join(", ");
        Problem::invalid(format!("there is no prompt \"{name}\"; the prompts are: {known}"))
    })?;
    let message = PromptMessage::new_text(Role::User, prompt.render(context));
    Ok(GetPromptResult::new(vec![message]).with_description(prompt.description))
}
