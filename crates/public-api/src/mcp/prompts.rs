//! Role briefings. They are built from constants and the configuration, so source content never becomes an instruction.

use super::credential::INCIDENT;
use crate::client::{self, Client};
use crate::context::Context;
use crate::operation::Access;
use crate::problem::Problem;
use engine::Engine;
use ledger::rules::shows_kafka_views;
use rmcp::model::{GetPromptResult, Prompt, PromptArgument, PromptMessage, Role};
use sources::Source;

const RULES: &str = include_str!("prompts/rules.md");
const CREDENTIAL: &str = include_str!("prompts/credential.md");
const SOLO: &str = include_str!("prompts/solo.md");
const QUERIES: &str = include_str!("prompts/queries.md");
const WITH_SOURCE: &str = include_str!("prompts/with-source.md");
const WITHOUT_SOURCE: &str = include_str!("prompts/without-source.md");
const LOGS: &str = include_str!("prompts/logs.md");
const KAFKA: &str = include_str!("prompts/kafka.md");
/// How a connector's own method begins.
const METHOD_HEADING: &str = "## Collect evidence";

/// The only prompt of a credential.
const INVESTIGATE: &str = "investigate";
const INVESTIGATE_DESCRIPTION: &str = "Investigate an incident, alone or on one stream of a team.";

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
    if client.holds_credential() {
        let incident = PromptArgument::new(INCIDENT).with_description("The incident's slug.");
        return vec![Prompt::new(INVESTIGATE, Some(INVESTIGATE_DESCRIPTION), Some(vec![incident]))];
    }
    let offered = PROMPTS.iter().filter(|prompt| prompt.access.check(client).is_ok());
    offered.map(|prompt| Prompt::new(prompt.name, Some(prompt.description), None)).collect()
}

/// The prompt of the client's role. Readers and people have no workflow, and get only the rules.
pub(crate) fn build_instructions(context: &Context) -> String {
    let [coordinator, investigator] = &PROMPTS;
    let text = match context.client.role() {
        client::Role::Solo => return build_solo_instructions(context.engine()),
        client::Role::Coordinator => coordinator.render(context),
        // The method depends on the stream's source.
        client::Role::Investigator if context.own_stream().is_some() => {
            investigator.render(context)
        }
        _ => RULES.to_owned(),
    };
    if context.holds_credential() { [CREDENTIAL, &text].join("\n") } else { text }
}

/// Covers each kind of source that is configured, so it needs no incident.
pub(super) fn build_solo_instructions(engine: &Engine) -> String {
    let mut parts = [CREDENTIAL, SOLO, QUERIES].map(str::to_owned).to_vec();
    for connector in engine.sources.list().iter().map(Source::connector) {
        let descriptor = connector.descriptor();
        let method = match connector.instruct_agent() {
            Some(own) => {
                own.replacen(METHOD_HEADING, &format!("## Source: {}", descriptor.kind), 1)
            }
            None if descriptor.has_documents() => LOGS.to_owned(),
            None if descriptor.has_metrics() => KAFKA.to_owned(),
            None => continue,
        };
        if !parts.contains(&method) {
            parts.push(method);
        }
    }
    parts.push(RULES.to_owned());
    parts.join("\n")
}

pub(super) fn get_for_credential(name: &str, text: String) -> Result<GetPromptResult, Problem> {
    if name != INVESTIGATE {
        return Err(refuse_unknown(name, INVESTIGATE));
    }
    let message = PromptMessage::new_text(Role::User, text);
    Ok(GetPromptResult::new(vec![message]).with_description(INVESTIGATE_DESCRIPTION))
}

fn refuse_unknown(name: &str, known: &str) -> Problem {
    Problem::invalid(format!("there is no prompt \"{name}\"; the prompts are: {known}"))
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
        None if connector.descriptor().has_documents() => vec![WITH_SOURCE, QUERIES, LOGS],
        None if shows_kafka_views(&context.state) => vec![WITH_SOURCE, QUERIES, KAFKA],
        None => vec![WITH_SOURCE, QUERIES],
    }
}

pub(super) fn get(context: &Context, name: &str) -> Result<GetPromptResult, Problem> {
    let prompt = PROMPTS.iter().find(|prompt| prompt.name == name);
    let prompt = prompt.ok_or_else(|| {
        refuse_unknown(name, &PROMPTS.each_ref().map(|prompt| prompt.name).join(", "))
    })?;
    let message = PromptMessage::new_text(Role::User, prompt.render(context));
    Ok(GetPromptResult::new(vec![message]).with_description(prompt.description))
}
