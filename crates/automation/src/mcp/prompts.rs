//! Role briefings. They are constant, so source content never becomes an instruction.

use crate::auth::Client;
use crate::operation::Access;
use crate::problem::Problem;
use rmcp::model::{GetPromptResult, Prompt, PromptMessage, Role};

const RULES: &str = include_str!("prompts/rules.md");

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
pub(crate) fn build_instructions(client: &Client) -> String {
    let role = client.agent_role();
    let own = PROMPTS.iter().find(|prompt| role.is_some() && prompt.access.check(role).is_ok());
    own.map_or_else(|| RULES.to_owned(), RolePrompt::render)
}

impl RolePrompt {
    fn render(&self) -> String {
        format!("{}\n{RULES}", self.text)
    }
}

pub(super) fn get(name: &str) -> Result<GetPromptResult, Problem> {
    let prompt = PROMPTS.iter().find(|prompt| prompt.name == name);
    let prompt =
        prompt.ok_or_else(|| Problem::invalid(format!("there is no prompt \"{name}\"")))?;
    let message = PromptMessage::new_text(Role::User, prompt.render());
    Ok(GetPromptResult::new(vec![message]).with_description(prompt.description))
}
