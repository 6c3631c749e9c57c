//! Converts script entries to commands.

mod attributes;
mod document;
mod episodes;
mod forms;
mod report;

use super::body::{extract_quoted, find_field, join_lines, parse_query};
use super::header::{Options, parse_time};
use super::{Attached, Author, Entry, FileLookup, Place};
use core_services::results::effects::compare_windows;
use evidence::query::QuerySpec;
use evidence::reading::Reason;
use evidence::time::parse_duration;
use ledger::id::{ActorId, AnyId, EvidenceId, HypothesisId, StreamKey};
use ledger::model::command::{
    ActionCommand, Command, EvidenceCommand, Expectation, FindingCommand, FollowUpCommand,
    HypothesisCommand, IncidentCommand, NewIncident, NewPrediction, NewRefuter, NewStream,
    NewTimelineEntry, NoteCommand, QuestionCommand, ReportCommand, RetractionCommand, TeamCommand,
    TimelineCommand,
};
use ledger::model::event::{
    Amendment, Direction, Effect, IncidentState, Material, Occurred, Precision, QuestionEnd, Role,
    TimelineEntryKind,
};
use std::collections::BTreeMap;

/// Option names of all verbs. Each verb ignores those it does not use.
const OPTION_NAMES: [&str; 35] = [
    "open",
    "solo",
    "kind",
    "severity",
    "onset",
    "to",
    "until",
    "component",
    "metric",
    "as",
    "for",
    "rerun-of",
    "unanswered",
    "by",
    "stated",
    "first-hand",
    "relayed",
    "repository",
    "commit",
    "path",
    "url",
    "named",
    "answers",
    "on",
    "rank",
    "observed",
    "refuted-by",
    "against",
    "rating",
    "control-of",
    "before",
    "settle",
    "after",
    "of",
    "at",
];

/// Body fields that may follow the title of non-query evidence.
const EVIDENCE_FIELDS: [&str; 2] = ["why", "shows"];

struct EntryParser<'a> {
    author: &'a Author,
    options: Options<'a>,
    body: &'a [&'a str],
}

pub(super) fn parse(
    author: &Author,
    place: Place,
    line: &str,
    body: &[&str],
    files: FileLookup<'_>,
) -> Result<Entry, String> {
    let mut words = line.split_whitespace();
    let at = parse_time(words.next().unwrap_or_default())?;
    let verb = words.next().ok_or("the entry has no verb")?;
    let parser =
        EntryParser { author, options: Options::read(words.collect(), &OPTION_NAMES)?, body };
    let mut entry = Entry {
        at,
        place,
        actor: author.actor.clone(),
        makes: None,
        commands: Vec::new(),
        level: None,
        attached: None,
        unanswered: parser.options.has("unanswered"),
    };
    let command = match verb {
        "statement" | "code" | "link" | "paste" | "file" | "image" => {
            parser.parse_material(verb)?
        }
        "open" | "join" | "start-pass" | "state" | "severity" | "due" | "clear-due" => {
            parser.parse_incident(verb)?
        }
        "question" | "mark-seen" | "assign" | "reassign" | "answer" | "close" => {
            parser.parse_question(verb)?
        }
        "run" | "unsent" | "cancel" => parser.parse_query_command(verb)?,
        "action" | "approve" | "decline" | "done" | "confirm" | "measure" => {
            parser.parse_action(verb)?
        }
        "predict" | "score" | "contradiction" | "explain" => {
            parser.parse_prediction_or_contradiction(verb)?
        }
        "finding" | "complete" | "amend" | "retract" => parser.parse_claim(verb)?,
        "hunch" | "hypothesis" | "refuter" | "test-result" | "relate" | "demote" | "cause"
        | "expect" => parser.parse_hypothesis(verb)?,
        "end-pass" | "section" | "pin" | "alias" | "follow-up" => parser.parse_document(verb)?,
        "write-section" | "add-section" | "edit-report" => parser.parse_report_edit(verb)?,
        "set" => return Ok(Entry { commands: parser.parse_attributes()?, ..entry }),
        "level" => {
            let makes = Some(parser.options.value("")?);
            return Ok(Entry { makes, level: Some(parser.parse_level()?), ..entry });
        }
        "compare" => parser.parse_comparison()?,
        "submit" => parser.parse_form()?,
        _ => parser.parse_note(verb)?,
    };
    entry.makes = match &command {
        Command::Question(QuestionCommand::Ask { .. })
        | Command::Evidence(EvidenceCommand::AskQuery { .. })
        | Command::Evidence(EvidenceCommand::Add { .. })
        | Command::Finding(FindingCommand::Record { .. })
        | Command::Retraction(RetractionCommand::Retract { .. })
        | Command::Note(NoteCommand::WriteParagraph { .. })
        | Command::Hypothesis(HypothesisCommand::NoteHunch { .. })
        | Command::Hypothesis(HypothesisCommand::Propose { .. })
        | Command::Hypothesis(HypothesisCommand::ProposeCause { .. })
        | Command::Hypothesis(HypothesisCommand::SealPrediction(_))
        | Command::Action(ActionCommand::Propose { .. })
        | Command::Report(ReportCommand::FollowUp(FollowUpCommand::Record { .. }))
        | Command::Hypothesis(HypothesisCommand::NoteContradiction { .. })
        | Command::Timeline(TimelineCommand::Add { .. }) => {
            Some(parser.options.value::<AnyId>("")?)
        }
        _ => None,
    };
    entry.attached = parser.parse_attached(&command, files)?;
    entry.commands.push(command);
    Ok(entry)
}

impl EntryParser<'_> {
    fn stream(&self) -> Result<StreamKey, String> {
        self.author
            .stream
            .clone()
            .ok_or_else(|| "this verb needs a stream, and the coordinator has none".to_owned())
    }

    fn parse_incident(&self, verb: &str) -> Result<Command, String> {
        let why = join_lines(self.body);
        Ok(match verb {
            "open" => self.parse_open()?,
            "join" => Command::Team(TeamCommand::Join { role: Role::Investigator }),
            "start-pass" => Command::Note(NoteCommand::StartPass { title: why }),
            "state" => Command::Incident(IncidentCommand::ChangeState {
                state: parse_variant::<IncidentState>(self.options.word("")?)?,
                why,
            }),
            "severity" => Command::Incident(IncidentCommand::ChangeSeverity {
                severity: self.options.value("")?,
                why,
            }),
            "due" => Command::Incident(IncidentCommand::SetUpdateDue {
                at: Some(self.options.time("")?),
            }),
            _ => Command::Incident(IncidentCommand::SetUpdateDue { at: None }),
        })
    }

    fn parse_open(&self) -> Result<Command, String> {
        let names = ["title", "label", "stream", "text"];
        let mut labels = BTreeMap::new();
        let mut streams = Vec::new();
        for line in self.body {
            match line.split_whitespace().collect::<Vec<_>>().as_slice() {
                ["label", name, value] => {
                    labels.insert((*name).to_owned(), (*value).to_owned());
                }
                ["stream", name @ .., source, owner] => streams.push(NewStream {
                    name: name.join(" "),
                    source: Some((*source).to_owned()).filter(|source| source != "-"),
                    owner: Some(ActorId((*owner).to_owned())),
                }),
                _ => {}
            }
        }
        Ok(Command::Incident(IncidentCommand::Open(NewIncident {
            title: find_field(self.body, &names, "title")
                .ok_or("the incident has no line \"title\"")?,
            severity: self.options.value("severity")?,
            onset: Some(self.options.time("onset")?),
            description: find_field(self.body, &names, "text").unwrap_or_default(),
            labels,
            streams,
            solo: self.options.has("solo"),
            private: false,
        })))
    }

    fn parse_question(&self, verb: &str) -> Result<Command, String> {
        let id = || self.options.value("");
        let text = join_lines(self.body);
        Ok(match verb {
            "question" => Command::Question(QuestionCommand::Ask {
                stream: StreamKey(self.options.value("to")?),
                text,
                window: None,
                component: self.options.optional("component")?,
                metric: self.options.optional("metric")?,
            }),
            "mark-seen" => Command::Question(QuestionCommand::See { question: id()? }),
            "assign" => Command::Question(QuestionCommand::Take { question: id()? }),
            "reassign" => Command::Question(QuestionCommand::Reassign {
                question: id()?,
                stream: StreamKey(self.options.value("to")?),
            }),
            "answer" => Command::Question(QuestionCommand::Answer {
                question: id()?,
                evidence: self.options.evidence("on")?,
                text,
            }),
            _ => Command::Question(QuestionCommand::Close {
                question: id()?,
                how: parse_variant::<QuestionEnd>(self.options.word("as")?)?,
                why: text,
            }),
        })
    }

    fn parse_query_command(&self, verb: &str) -> Result<Command, String> {
        if verb == "cancel" {
            return Ok(Command::Evidence(EvidenceCommand::CancelQuery {
                evidence: self.options.value::<EvidenceId>("")?,
            }));
        }
        let stream = self.stream()?;
        let source = self.author.source.clone().ok_or("the stream of this script has no source")?;
        let query = parse_query(self.body)?;
        let question = self.options.optional("for")?;
        Ok(if verb == "run" {
            Command::Evidence(EvidenceCommand::AskQuery {
                stream,
                source,
                query,
                policy: String::new(),
                question,
                rerun_of: self.options.optional("rerun-of")?,
                control_of: self.options.optional("control-of")?,
                expects: None,
            })
        } else {
            let reason = Reason {
                code: String::new(),
                what: String::new(),
                detail: String::new(),
                todo: String::new(),
            };
            Command::Evidence(EvidenceCommand::RecordUnsent {
                stream,
                source,
                query,
                reason,
                question,
            })
        })
    }

    fn parse_material(&self, verb: &str) -> Result<Command, String> {
        let word = |name| self.options.word(name).map(str::to_owned);
        let required = |name: &str| {
            find_field(self.body, &EVIDENCE_FIELDS, name)
                .ok_or_else(|| format!("there is no line \"{name}\""))
        };
        let material = match verb {
            "statement" => Material::Statement {
                who: self.options.words("by").join(" "),
                said_at: self.options.time("stated")?,
                first_hand: match (self.options.has("first-hand"), self.options.has("relayed")) {
                    (true, false) => true,
                    (false, true) => false,
                    _ => return Err("a statement is either first-hand or relayed".to_owned()),
                },
            },
            "code" => Material::Code {
                repository: word("repository")?,
                commit: word("commit")?,
                path: word("path")?,
                lines: None,
            },
            "link" => Material::Link { url: word("url")?, why: required("why")? },
            "file" => Material::File { name: word("named")? },
            "image" => Material::Picture { shows: required("shows")? },
            _ => Material::Paste,
        };
        let is_title = |line: &&str| {
            !line.starts_with('|')
                && !EVIDENCE_FIELDS.iter().any(|name| line.split_whitespace().next() == Some(name))
        };
        let title = join_lines(&self.body.iter().copied().take_while(is_title).collect::<Vec<_>>());
        Ok(Command::Evidence(EvidenceCommand::Add {
            stream: self.stream()?,
            title,
            material,
            raw: None,
            question: self.options.optional("for")?,
        }))
    }

    /// Returns the content of a file, paste or image entry.
    fn parse_attached(
        &self,
        command: &Command,
        files: FileLookup<'_>,
    ) -> Result<Option<Attached>, String> {
        let Command::Evidence(EvidenceCommand::Add { material, .. }) = command else {
            return Ok(None);
        };
        let load = || {
            let name = self.options.word("named")?;
            files(name).map(<[u8]>::to_vec).ok_or_else(|| format!("there is no file {name}"))
        };
        let (media_type, bytes) = match material {
            Material::Paste => ("text/plain", extract_quoted(self.body).into_bytes()),
            Material::File { .. } => ("text/plain", load()?),
            Material::Picture { .. } => ("image/png", load()?),
            _ => return Ok(None),
        };
        Ok(Some(Attached { media_type, bytes }))
    }

    fn parse_claim(&self, verb: &str) -> Result<Command, String> {
        let text = join_lines(self.body);
        Ok(match verb {
            "finding" => Command::Finding(FindingCommand::Record {
                stream: self.stream()?,
                text,
                evidence: self.options.evidence("on")?,
                question: self.options.optional("answers")?,
                severity: self.options.optional("rank")?,
                observed: self
                    .options
                    .has("observed")
                    .then(|| parse_variant(self.options.word("observed")?))
                    .transpose()?,
            }),
            "complete" => {
                let names = ["reasoning", "ruled-out", "could-not-check"];
                let [reasoning, ruled_out, could_not_check] =
                    names.map(|name| find_field(self.body, &names, name));
                Command::Finding(FindingCommand::Complete {
                    finding: self.options.value("")?,
                    reasoning,
                    ruled_out,
                    could_not_check,
                })
            }
            "amend" => Command::Finding(FindingCommand::Amend {
                finding: self.options.value("")?,
                text,
                why: parse_variant::<Amendment>(self.options.word("as")?)?,
            }),
            _ => Command::Retraction(RetractionCommand::Retract {
                claim: self.options.value("of")?,
                reasons: self.options.ids("by")?,
                why: text,
                believed: String::new(),
            }),
        })
    }

    fn parse_hypothesis(&self, verb: &str) -> Result<Command, String> {
        let text = join_lines(self.body);
        let named = |name| self.options.value::<HypothesisId>(name);
        let refuters =
            || Ok::<_, String>(vec![NewRefuter::Asked(self.options.value("refuted-by")?)]);
        Ok(match verb {
            "hunch" => Command::Hypothesis(HypothesisCommand::NoteHunch { text }),
            "hypothesis" => Command::Hypothesis(HypothesisCommand::Propose {
                hunch: None,
                text,
                refuters: refuters()?,
            }),
            "refuter" => Command::Hypothesis(HypothesisCommand::AddRefuters {
                hypothesis: named("")?,
                refuters: refuters()?,
            }),
            "test-result" => Command::Hypothesis(HypothesisCommand::LookFor {
                question: self.options.value("")?,
                observed: parse_variant(self.options.word("observed")?)?,
                evidence: self.options.evidence("on")?,
                text,
            }),
            "relate" => Command::Hypothesis(HypothesisCommand::Relate {
                hypothesis: named("")?,
                relation: parse_variant(self.options.word("as")?)?,
                other: named("of")?,
            }),
            "demote" => {
                Command::Hypothesis(HypothesisCommand::Demote { hypothesis: named("")?, why: text })
            }
            "cause" => Command::Hypothesis(HypothesisCommand::ProposeCause {
                hypothesis: named("of")?,
                rival: named("against")?,
                text,
            }),
            _ => Command::Hypothesis(HypothesisCommand::ExpectAnswer {
                question: self.options.value("")?,
                hypothesis: named("of")?,
                answer: text,
            }),
        })
    }

    fn parse_action(&self, verb: &str) -> Result<Command, String> {
        let names = ["text", "how", "metric", "on", "step"];
        let [text_field, how, metric, on, step] =
            names.map(|name| find_field(self.body, &names, name));
        let id = || self.options.value("");
        let text = text_field.unwrap_or_else(|| join_lines(self.body));
        Ok(Command::Action(match verb {
            "action" => {
                let effect =
                    metric.map(|metric| self.parse_effect(metric, on, step)).transpose()?;
                ActionCommand::Propose { text, how: how.unwrap_or_default(), effect }
            }
            "approve" | "decline" => {
                ActionCommand::Decide { action: id()?, approve: verb == "approve", why: text }
            }
            "done" => ActionCommand::Done {
                action: Some(id()?),
                text: String::new(),
                by: self.options.words("by").join(" "),
                at: self.options.time("at")?,
                how: String::new(),
            },
            "confirm" => ActionCommand::Confirm { action: id()? },
            _ => {
                // The values are filled in from the query results during replay.
                let [before, after] = self.options.evidence("on")?[..] else {
                    return Err("a measurement needs exactly two evidence IDs".to_owned());
                };
                let (before, after) = compare_windows((before, &[]), (after, &[]));
                ActionCommand::Measure { action: id()?, before, after }
            }
        }))
    }

    /// Parses an action's expected effect. The options `before`, `settle` and `after` are in
    /// minutes.
    fn parse_effect(
        &self,
        metric: String,
        on: Option<String>,
        step: Option<String>,
    ) -> Result<Effect, String> {
        let on = on.ok_or("the action has a metric and no line \"on\"")?;
        let (stream, source) =
            on.split_once(' ').ok_or("the line \"on\" must name a stream and its source")?;
        let [before, settle, after] =
            ["before", "settle", "after"].map(|name| self.options.value::<u32>(name));
        let step = parse_duration(&step.unwrap_or_default()).map_err(|error| error.to_string())?;
        Ok(Effect {
            stream: stream.into(),
            source: source.to_owned(),
            ask: QuerySpec::promql_range(metric, step),
            direction: parse_variant::<Direction>(self.options.word("to")?)?,
            before_secs: before? * 60,
            settle_secs: settle? * 60,
            after_secs: after? * 60,
        })
    }

    fn parse_prediction_or_contradiction(&self, verb: &str) -> Result<Command, String> {
        let text = join_lines(self.body);
        Ok(match verb {
            "predict" => {
                let [about, expected] = ["about", "expected"]
                    .map(|name| find_field(self.body, &["about", "expected"], name));
                let expects = Expectation {
                    text: expected.unwrap_or_default(),
                    hypothesis: self.options.optional("of")?,
                };
                Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
                    stream: self.stream()?,
                    expects,
                    concerns: None,
                    about: about.unwrap_or_default(),
                }))
            }
            "score" => Command::Hypothesis(HypothesisCommand::ScorePrediction {
                prediction: self.options.value("")?,
                score: parse_variant(self.options.word("as")?)?,
                evidence: self.options.evidence("on")?,
                why: text,
            }),
            "contradiction" => Command::Hypothesis(HypothesisCommand::NoteContradiction {
                text,
                sides: self.options.ids("of")?,
            }),
            _ => Command::Hypothesis(HypothesisCommand::ExplainContradiction {
                contradiction: self.options.value("")?,
                text,
            }),
        })
    }

    fn parse_note(&self, verb: &str) -> Result<Command, String> {
        let text = join_lines(self.body);
        Ok(match verb {
            "impact" => Command::Note(NoteCommand::WriteImpact { text }),
            "summary" => Command::Note(NoteCommand::WriteStatus { text }),
            "paragraph" => Command::Note(NoteCommand::WriteParagraph { text }),
            "revise" => Command::Note(NoteCommand::ReviseParagraph {
                paragraph: self.options.value("")?,
                bases: Vec::new(),
                text,
            }),
            "milestone" => Command::Timeline(TimelineCommand::Name {
                milestone: parse_variant(text.trim())?,
                moment: Some(self.options.value("")?),
            }),
            "entry" | "correct-entry" => {
                let until =
                    self.options.has("until").then(|| self.options.time("until")).transpose()?;
                let precision = parse_variant::<Precision>(self.options.word("as")?)?;
                let occurred = Occurred {
                    at: self.options.time("at")?,
                    until,
                    open: self.options.has("open"),
                    precision,
                };
                let entry = NewTimelineEntry {
                    stream: self.options.optional::<String>("of")?.map(StreamKey),
                    evidence: self
                        .options
                        .evidence("on")?
                        .into_iter()
                        .map(|id| (id, None))
                        .collect(),
                    kind: if self.options.has("kind") {
                        parse_variant(self.options.word("kind")?)?
                    } else {
                        TimelineEntryKind::Moment
                    },
                    ..NewTimelineEntry::at(occurred, text)
                };
                if verb == "entry" {
                    Command::Timeline(TimelineCommand::Add { moments: vec![entry] })
                } else {
                    Command::Timeline(TimelineCommand::Correct {
                        moment: self.options.value("")?,
                        anew: Box::new(entry),
                    })
                }
            }
            other => return Err(format!("\"{other}\" is not a known verb")),
        })
    }
}

/// Parses an enum variant from its stored name, such as `unproven` or `sharper_reading`.
fn parse_variant<T: serde::de::DeserializeOwned>(word: &str) -> Result<T, String> {
    serde_json::from_value(serde_json::Value::String(word.to_owned()))
        .map_err(|error| error.to_string())
}
