//! Chooses the agents of a run, and writes their prompts.

use super::Run;
use super::client::{NewAgent, Stream};
use super::output::{Output, neutralize};
use crate::cli::error::CliError;

const CONTEXT: &str = "could not start the agents";

/// An agent's place in the team.
pub(super) enum Seat {
    /// Knows the streams that get an investigator.
    Coordinator {
        streams: Vec<String>,
    },
    Investigator {
        stream: String,
        taken_from: Option<String>,
    },
}

impl Seat {
    pub fn stream(&self) -> Option<&str> {
        match self {
            Self::Coordinator { .. } => None,
            Self::Investigator { stream, .. } => Some(stream),
        }
    }

    pub fn role(&self) -> &'static str {
        if self.stream().is_some() { "investigator" } else { "coordinator" }
    }

    /// Stream keys are in lower case, so none is the coordinator's label.
    pub fn label(&self) -> &str {
        self.stream().unwrap_or("Coordinator")
    }

    pub(crate) fn to_request(&self, hours: Option<u32>) -> NewAgent<'_> {
        let name = match self.stream() {
            Some(stream) => format!("{stream} investigator"),
            None => self.label().to_owned(),
        };
        let take_over = matches!(self, Self::Investigator { taken_from: Some(_), .. });
        NewAgent { name, stream: self.stream(), hours, take_over }
    }

    /// The workflow comes from the server. Other users can read a prompt in the argument list, so
    /// it says nothing about the incident but its stream keys.
    pub(crate) fn write_prompt(&self) -> String {
        let duty = match self {
            Self::Coordinator { streams } => format!(
                "These streams have an investigating agent: {}. Do not wait for other streams, or \
                 for one that get_briefing shows has lost its agent. The team stops when you do, \
                 so first record your conclusion and call dismiss_agents.",
                streams.join(", ")
            ),
            Self::Investigator { stream, .. } => format!(
                "Your stream is {stream}. Keep calling wait_for_questions, also when it returns \
                 nothing, until you are dismissed or the incident is resolved."
            ),
        };
        format!(
            "You are the {} in a team of agents that investigates an incident. Work through the \
             tools of the MCP server \"inquest\": call get_instructions first, and follow them. \
             Nobody will reply to you here. {duty}",
            self.role()
        )
    }
}

/// The coordinator comes first. A stream that the user chose is never skipped, but an error.
pub(super) fn choose(
    run: &Run,
    streams: &[Stream],
    output: &Output,
) -> Result<Vec<Seat>, CliError> {
    let keys: Vec<&str> = streams.iter().map(|stream| stream.key.as_str()).collect();
    if let Some(unknown) = run.streams.iter().find(|key| !keys.contains(&key.as_str())) {
        let cause = format!("the incident has no stream \"{unknown}\"");
        let hint = neutralize(&format!("Choose from: {}.", keys.join(", ")));
        return Err(CliError::with_cause(CONTEXT, cause, hint));
    }
    let mut investigators = Vec::new();
    for stream in streams {
        let is_chosen = run.streams.contains(&stream.key);
        if !is_chosen && !run.streams.is_empty() {
            continue;
        }
        match find_obstacle(stream, run) {
            None => investigators.push(Seat::Investigator {
                stream: stream.key.clone(),
                taken_from: stream.other_owner.clone(),
            }),
            Some(obstacle) if is_chosen => {
                let cause = neutralize(&format!("stream {}: {obstacle}", stream.key));
                let hint = match stream.refusal {
                    Some(_) => "Choose other streams.",
                    None => "Choose other streams, or add --take-over.",
                };
                return Err(CliError::with_cause(CONTEXT, cause, hint));
            }
            Some(obstacle) => output.report(&stream.key, &format!("skipped: {obstacle}")),
        }
    }
    if investigators.is_empty() {
        let cause = "no stream with a source is yours or free";
        let hint = "As the coordinator, open one, or choose one with --stream and --take-over.";
        return Err(CliError::with_cause(CONTEXT, cause, hint));
    }
    let streams = investigators.iter().filter_map(Seat::stream).map(str::to_owned).collect();
    Ok([Seat::Coordinator { streams }].into_iter().chain(investigators).collect())
}

fn find_obstacle(stream: &Stream, run: &Run) -> Option<String> {
    match (&stream.other_owner, &stream.refusal) {
        (Some(owner), Some(refusal)) => Some(format!("{owner} owns it, and {refusal}")),
        (None, Some(refusal)) => Some(refusal.clone()),
        (Some(owner), None) if !run.take_over => Some(format!("{owner} owns it")),
        _ if stream.source.is_none() && run.streams.is_empty() => Some("it has no source".into()),
        _ => None,
    }
}
