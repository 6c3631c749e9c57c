//! Reads tables and descriptions, in any order and with any indentation.

use super::pod::Role;
use super::resource::{Replicas, Resource};
use super::rows::{Row, is_name};
use super::{Container, Event, MAX_ITEMS, Objects, Pod, Seen, Termination, copy_message};
use crate::input::text::{after, before, contains_any, copy_field, starts_with_any};
use crate::input::{Input, Line, LineResult, OVER_LIMIT, Sample};
use evidence::display::format_count;
use evidence::formats::text_table::Alignment;
use evidence::time::Micros;
use std::io;
use std::mem::take;

const MAX_CONTAINERS: usize = 100;
/// A node with a problem detector has about twenty.
const MAX_CONDITIONS: usize = 100;
/// As in `Priority Class Name`. The longer keys of a description are those of counts.
const MAX_USUAL_KEY_WORDS: usize = 3;
const UNKNOWN_LINE: &str = "without a pod or an event";

/// Whether only kubectl prints such a line.
pub(super) fn is_header(content: &str) -> bool {
    is_table_header(content) || starts_with_any(content, &["Last State:", "Restart Count:"])
}

fn is_table_header(content: &str) -> bool {
    let has = |names: [&str; 3]| {
        names.iter().all(|name| content.split_ascii_whitespace().take(16).any(|word| word == *name))
    };
    contains_any(content, &["READY", "REASON", "Reason"])
        && (has(["READY", "STATUS", "RESTARTS"])
            || has(["TYPE", "REASON", "MESSAGE"])
            || has(["Type", "Reason", "From"]))
}

pub(super) fn detect(sample: &Sample<'_>) -> bool {
    let is_row = |line: &Line<'_>| {
        let row = Row { line, captured_at: Micros(0) };
        row.parse_pod().is_some() || row.parse_event("").is_some()
    };
    let starts = |key: &str| sample.contents().any(|line| line.starts_with(key));
    sample.contents().any(is_header)
        || starts("Name:") && starts("Namespace:") && starts("Node:")
        || starts("Name:")
            && (starts("CreationTimestamp:") || starts("Pods Status:") || starts("Replicas:"))
        || 2 * sample.lines().filter(is_row).count() > sample.contents().count()
}

pub(super) fn read(input: &mut Input<'_>) -> io::Result<Objects> {
    let (mut parser, captured_at) = (Parser::default(), input.captured_at);
    parser.found.is_list = true;
    input.read_lines(|line| parser.read_line(&Row { line, captured_at }))?;
    parser.finish_description();
    if parser.unread_descriptions > 0 && parser.found.count() > 0 {
        let objects = format_count(parser.unread_descriptions, "described object");
        input.warn(&format!("For {objects}, only events were read, and no status."));
    }
    Ok(parser.found)
}

/// The pod that a command such as `kubectl describe pod -n shop web-0 | grep State` names. Empty if
/// it names none or several.
fn parse_command(content: &str) -> Option<&str> {
    let arguments = after(content, " describe ").filter(|_| !content.starts_with([' ', '\t']))?;
    let mut words = before(arguments, "|").split_ascii_whitespace();
    let mut names = Vec::new();
    while let Some(word) = words.next() {
        if matches!(word, "-n" | "--namespace" | "--context" | "-l" | "--selector") {
            words.next();
        } else if !word.starts_with('-') {
            names.extend(word.split('/'));
        }
    }
    match *names.as_slice() {
        ["pod" | "pods" | "po", name] if is_name(name) => Some(name),
        ["pod" | "pods" | "po", ..] => Some(""),
        _ => None,
    }
}

/// Whether a line is a name and a value, as opposed to a message such as `Error: no such host`.
/// kubectl pads most values. Without padding, as in some pastes, only plain values count.
fn is_property(line: &Line<'_>) -> bool {
    let Some((key, value)) = line.content().trim().split_once(':') else { return false };
    let is_key = key.starts_with(char::is_alphabetic)
        && key.chars().all(|ch| ch.is_alphanumeric() || " -_./".contains(ch));
    let is_short = key.split(' ').count() <= MAX_USUAL_KEY_WORDS;
    let is_value = value.is_empty()
        || starts_with_any(value, &["  ", "\t"])
        || value.strip_prefix(' ').is_some_and(|value| {
            is_short && !value.contains(' ')
                || value.starts_with(char::is_numeric)
                || line.times.parser.parse_value(value).is_some()
        });
    is_key && is_value
}

/// What a `Reason`, `Exit Code` or `Finished` belongs to.
#[derive(Clone, Copy, Default)]
enum Block {
    State,
    /// The current state, if the container has ended.
    EndedState,
    LastState,
    #[default]
    Other,
}

/// The columns of a table of events. Only they show where the message of a wide row ends.
struct EventColumns {
    alignment: Alignment,
    message: usize,
    count: usize,
}

impl EventColumns {
    fn from_header(header: &str) -> Option<Self> {
        let alignment = Alignment::from_header(header)?;
        let names = alignment.split(header)?;
        let find = |wanted: &str| names.iter().position(|name| *name == wanted);
        Some(Self { message: find("MESSAGE")?, count: find("COUNT")?, alignment })
    }

    fn correct(&self, event: &mut Event, row: &str) {
        let cells = self.alignment.split(row).unwrap_or_default();
        if let Some(message) = cells.get(self.message)
            && let Some(Ok(count)) = cells.get(self.count).map(|count| count.parse())
        {
            event.message = copy_message(message);
            event.count = Some(count);
        }
    }
}

#[derive(Default)]
struct Parser {
    found: Objects,
    /// The object that is being described. It is a pod if it has a node or containers.
    described: Option<Pod>,
    /// Its status, in case it is not a pod.
    resource: Resource,
    unread_descriptions: usize,
    event_columns: Option<EventColumns>,
    /// The name of an excerpt, from the command above it.
    requested: String,
    /// The list of containers that is being described.
    role: Role,
    block: Block,
    /// The key and value of the line above, which may turn out to name an object or a container.
    above: (String, String),
    /// Whether other output has come since the last property.
    is_interrupted: bool,
}

impl Parser {
    fn read_line(&mut self, row: &Row<'_>) -> LineResult {
        let content = row.line.content();
        let subject = self.described.as_ref().map_or("", |it| &it.name);
        if self.found.count() >= MAX_ITEMS {
            return Err(OVER_LIMIT);
        } else if let Some(mut event) = row.parse_event(subject) {
            if let Some(columns) = &self.event_columns {
                columns.correct(&mut event, content);
            }
            self.found.events.push(event);
        } else if let Some(pod) = row.parse_pod() {
            self.found.pods.push(pod);
        } else if let Some(name) = parse_command(content) {
            self.finish_description();
            self.requested = copy_field(name);
        } else if let Some(described) = &mut self.described
            && let Some(condition) = row.parse_condition()
        {
            described.conditions.set(&condition.r#type, &condition.status);
            if self.resource.conditions.len() == MAX_CONDITIONS {
                return Err(OVER_LIMIT);
            }
            self.resource.conditions.push(condition);
        } else if let Some((key, value)) = content.split_once(':') {
            let (key, value) = (key.trim(), value.trim());
            self.read_property(key, value, row.line);
            self.above = (copy_field(key), copy_field(value));
            self.described.as_ref().ok_or(UNKNOWN_LINE)?;
            self.read_replicas(key, value, row.line.number);
            return self.check_described(row.line);
        } else if is_table_header(content) {
            self.event_columns = EventColumns::from_header(content);
        } else if !content.trim().starts_with("----") {
            self.described.as_ref().ok_or(UNKNOWN_LINE)?;
            return self.check_described(row.line);
        }
        Ok(())
    }

    /// Accepts a property, and the indented text that continues one.
    fn check_described(&mut self, line: &Line<'_>) -> LineResult {
        let content = line.content();
        if content.trim().is_empty() {
            return Ok(());
        }
        let is_continued = content.starts_with([' ', '\t']) && !self.is_interrupted;
        self.is_interrupted = !is_continued && !is_property(line);
        let is_broken_event = starts_with_any(content.trim_start(), &["Normal  ", "Warning  "]);
        if self.is_interrupted || is_broken_event { Err(UNKNOWN_LINE) } else { Ok(()) }
    }

    /// Reads counts such as `3 desired | 0 available`.
    fn read_replicas(&mut self, key: &str, value: &str, line: u32) {
        let find = |label: &str| -> Option<u32> {
            value.split(['|', '/']).find_map(|part| part.trim().strip_suffix(label)?.parse().ok())
        };
        let to_replicas =
            |count: Option<u32>, state| Some(Replicas { count: count?, state, line: Some(line) });
        let resource = &mut self.resource;
        match key {
            "Replicas" if resource.desired_replicas.is_none() => {
                resource.desired_replicas = find(" desired");
                resource.replicas = to_replicas(find(" available"), "available");
            }
            "Desired Number of Nodes Scheduled" => resource.desired_replicas = value.parse().ok(),
            "Number of Nodes Scheduled with Available Pods" => {
                resource.replicas = to_replicas(value.parse().ok(), "available");
            }
            // This counts the phase, which is also `Running` for a pod that keeps crashing.
            "Pods Status" if resource.replicas.is_none() => {
                resource.replicas = to_replicas(find(" Running"), "started, whether ready or not");
            }
            _ => {}
        }
    }

    fn read_property(&mut self, key: &str, value: &str, line: &Line<'_>) {
        let (above_key, above_value) = &self.above;
        let is_outermost = !line.content().starts_with([' ', '\t']);
        match key {
            // An environment variable can have any name.
            "State" if !matches!(value, "Running" | "Waiting" | "Terminated") => return,
            // A volume has a name too, but no namespace.
            "Namespace" if above_key == "Name" => {
                let (name, line) = (above_value.clone(), Some(line.number.saturating_sub(1)));
                self.described.take_if(|it| it.line == line);
                self.finish_description();
                let namespace = Some(copy_field(value));
                self.described = Some(Pod { name, namespace, line, ..Pod::default() });
            }
            "Name" if self.described.is_none() || is_outermost && above_key != "Type" => {
                self.finish_description();
                let (name, line) = (copy_field(value), Some(line.number));
                self.described = Some(Pod { name, line, ..Pod::default() });
            }
            "State" | "Last State" | "Restart Count" if self.described.is_none() => {
                let (name, line) = (take(&mut self.requested), Some(line.number));
                self.described = Some(Pod { name, line, ..Pod::default() });
            }
            "Init Containers" => self.role = Role::Init,
            "Containers" => self.role = Role::Main,
            "Ephemeral Containers" => self.role = Role::Ephemeral,
            _ => {}
        }
        let Some(pod) = &mut self.described else { return };
        let (above_key, above_value) = &self.above;
        let is_below_name = above_value.is_empty() && above_key.starts_with(char::is_lowercase);
        let starts_container = match key {
            "Container ID" | "Image" => is_below_name,
            // After `grep`, only a repeated property shows that another container has begun.
            "State" | "Last State" | "Ready" | "Restart Count" => {
                is_below_name && key != "Ready"
                    || pod.containers.last().is_none_or(|last| match key {
                        "State" if last.state.is_some() || last.last_termination.is_some() => true,
                        "Last State" if matches!(self.block, Block::LastState) => true,
                        "Ready" if last.ready.is_some() => true,
                        _ => last.restarts.is_some() && key != "Ready",
                    })
            }
            _ => false,
        };
        if starts_container && pod.containers.len() < MAX_CONTAINERS {
            let name = if is_below_name { above_key.clone() } else { String::new() };
            pod.containers.push(Container { name, role: self.role, ..Container::default() });
            self.block = Block::Other;
        }
        match (pod.containers.last_mut(), key) {
            (Some(container), _) => read_container(container, &mut self.block, (key, value), line),
            (None, "Node") => pod.node = Some(copy_field(before(value, "/"))),
            (None, "Status" | "Reason") => pod.status = Some(copy_field(before(value, " "))),
            (None, _) => {}
        }
    }

    fn finish_description(&mut self) {
        // The pod template of a deployment has containers without a state.
        let is_pod = |pod: &Pod| {
            let has_run = |it: &Container| {
                it.state.is_some() || it.last_termination.is_some() || it.restarts.is_some()
            };
            pod.node.is_some() || pod.containers.iter().any(has_run)
        };
        let resource = take(&mut self.resource);
        self.found.is_list &= self.described.is_none();
        match self.described.take() {
            Some(mut pod) if is_pod(&pod) => {
                // A pod that has no node has never run.
                pod.restarts = pod.node.take_if(|node| node == "<none>").map(|_| 0);
                self.found.pods.push(pod);
            }
            Some(Pod { name, namespace, .. }) if resource.has_status() => {
                self.found.resources.push(Resource { name, namespace, ..resource });
            }
            Some(_) => self.unread_descriptions += 1,
            None => {}
        }
        self.role = Role::Main;
    }
}

fn read_container(
    container: &mut Container,
    block: &mut Block,
    (key, value): (&str, &str),
    line: &Line<'_>,
) {
    match (key, value) {
        ("State", _) => {
            let has_ended = value == "Terminated";
            container.state = Some(copy_field(value));
            container.last_termination = has_ended.then(Termination::default);
            *block = if has_ended { Block::EndedState } else { Block::State };
        }
        ("Last State", "Terminated") if container.last_termination.is_none() => {
            container.last_termination = Some(Termination::default());
            *block = Block::LastState;
        }
        ("Last State", _) => *block = Block::Other,
        ("Ready", _) => {
            (container.ready, *block) = (value.to_lowercase().parse().ok(), Block::Other)
        }
        ("Restart Count", _) => container.restarts = value.parse().ok(),
        ("Reason", _) if matches!(block, Block::State | Block::EndedState) => {
            container.state = Some(copy_field(value));
        }
        _ => {}
    }
    let is_termination = matches!(block, Block::EndedState | Block::LastState);
    let Some(end) = container.last_termination.as_mut().filter(|_| is_termination) else { return };
    match key {
        "Reason" => end.reason = Some(copy_field(value)),
        "Exit Code" => end.exit_code = value.parse().ok(),
        "Finished" => {
            let at = line.times.parse(value).map(|(at, _)| at).filter(|at| at.secs() > 0);
            end.finished = at.map(|at| Seen { at, approximate: false, position: line.number });
        }
        _ => {}
    }
}
