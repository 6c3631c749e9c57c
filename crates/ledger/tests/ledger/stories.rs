//! Snapshot tests of the scripted investigations in `tests/stories`.
//!
//! Each line has the form `HH:MM actor command`. The snapshot shows the new IDs or the refusal for
//! each line, followed by the final views.

use crate::fixture::{Fixture, by_link, names, person, summary};
use evidence::query::{Query, QuerySpec};
use evidence::reading::{Headline, Outcome};
use evidence::time::{Micros, Window};
use ledger::model::actor::{Actor, ActorKind, Name};
use ledger::model::command::{
    ActionCommand, Command, CommandResult, EvidenceCommand, Expectation, FindingCommand,
    HypothesisCommand, IncidentCommand, NewIncident, NewPrediction, NewRefuter, NewStream,
    NoteCommand, QuestionCommand, RetractionCommand, SystemCommand, TeamCommand,
};
use ledger::model::event::{Material, Observed, QuestionEnd, Role, Score};
use ledger::model::refusal::Refusal;
use ledger::model::state::State;
use ledger::rules::state_of;
use std::fmt::Write as _;
use std::fs;
use std::str::FromStr;
use views::chat::chat_copy;
use views::header::header;
use views::note::note;
use views::parts::{ResultDisplay, ResultKind, RetractionWarning};
use views::stream::stream_page;

/// 10 Sep 2026 00:00 UTC, the date of all stories.
const DAY: Micros = Micros(1_788_998_400_000_000);

fn check(name: &str) {
    let folder = format!("{}/../../tests/stories", env!("CARGO_MANIFEST_DIR"));
    let script = fs::read_to_string(format!("{folder}/{name}.txt"))
        .unwrap_or_else(|error| panic!("{folder}/{name}.txt: {error}"));
    let output = play(&script);
    insta::with_settings!({ snapshot_path => "../../../../tests/stories", prepend_module_to_snapshot => false, omit_expression => true }, {
        insta::assert_snapshot!(name, output);
    });
}

#[test]
fn the_request_queue_that_always_read_zero() {
    check("request-queue");
}

#[test]
fn the_line_that_was_longer_than_its_keyword() {
    check("long-line");
}

#[test]
fn the_cpu_bursts_that_were_a_trigger_only() {
    check("cpu-bursts");
}

#[test]
fn every_shortcut_is_refused_with_its_reason() {
    check("shortcuts");
}

fn play(script: &str) -> String {
    let mut fixture = Fixture::empty();
    let mut out = String::new();
    for line in script.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
        let words = tokenize(line);
        let [time, who, rest @ ..] = &words[..] else { panic!("no time and name in: {line}") };
        fixture.now = at(time);
        writeln!(out, "{line}").expect("writing to a String");
        if who == "source" {
            let events = fixture.execute_system(&answer(rest, fixture.now));
            writeln!(out, "      {} event", events.len()).expect("writing to a String");
            continue;
        }
        match fixture.try_execute(&actor(who), &command(&fixture.state, who, rest)) {
            Ok(result) => write_result(&mut out, &result),
            Err(refusal) => write_refusal(&mut out, &refusal),
        }
    }
    out.push_str(&render_views(&fixture.state));
    out
}

/// Splits on whitespace, keeping quoted text together.
fn tokenize(line: &str) -> Vec<String> {
    let mut words = Vec::new();
    for (part, quoted) in line.split('"').zip([false, true].into_iter().cycle()) {
        match quoted {
            true => words.push(part.to_owned()),
            false => words.extend(part.split_whitespace().map(str::to_owned)),
        }
    }
    words
}

fn at(time: &str) -> Micros {
    let (hours, minutes) = time.split_once(':').unwrap_or_else(|| panic!("no time: {time}"));
    let number = |text: &str| text.parse::<i64>().unwrap_or_else(|error| panic!("{time}: {error}"));
    DAY.plus_secs(number(hours) * 3_600 + number(minutes) * 60)
}

fn actor(who: &str) -> Actor {
    match who {
        "guest" => by_link(who, Role::Investigator),
        "agent" => Actor { nature: ActorKind::Agent, ..person(who) },
        _ => person(who),
    }
}

fn id<T: FromStr>(text: &str) -> T {
    text.parse().unwrap_or_else(|_| panic!("not an id of that kind: {text}"))
}

fn ids<T: FromStr>(words: &[String]) -> Vec<T> {
    words.iter().map(|word| id(word)).collect()
}

fn command(state: &State, who: &str, words: &[String]) -> Command {
    let words: Vec<&str> = words.iter().map(String::as_str).collect();
    match words[..] {
        ["opens", "incident", title, "severity", severity] => {
            Command::Incident(IncidentCommand::Open(NewIncident {
                title: title.into(),
                severity: severity.parse().expect("a number"),
                onset: None,
                description: String::new(),
                labels: Default::default(),
                streams: Vec::new(),
                solo: false,
                private: false,
            }))
        }
        ["opens", "stream", name] => Command::Team(TeamCommand::OpenStream(NewStream {
            name: name.into(),
            source: None,
            owner: None,
        })),
        ["opens", "stream", name, "on", source] => {
            Command::Team(TeamCommand::OpenStream(NewStream {
                name: name.into(),
                source: Some(source.into()),
                owner: None,
            }))
        }
        ["takes", "stream", stream] => {
            Command::Team(TeamCommand::OwnStream { stream: stream.into(), owner: Some(who.into()) })
        }
        ["starts", "pass", title] => Command::Note(NoteCommand::StartPass { title: title.into() }),
        ["asks", stream, text] => Command::Question(QuestionCommand::Ask {
            stream: stream.into(),
            text: text.into(),
            window: None,
            component: None,
            metric: None,
        }),
        ["takes", question] => Command::Question(QuestionCommand::Take { question: id(question) }),
        ["runs", "for", question, "on", stream, text, "from", start, "to", end] => {
            Command::Evidence(EvidenceCommand::AskQuery {
                stream: stream.into(),
                source: state
                    .stream(&stream.into())
                    .and_then(|stream| stream.source.clone())
                    .unwrap_or_default(),
                query: Query {
                    ask: match stream {
                        "metrics" => QuerySpec::PromqlRange {
                            text: text.into(),
                            step_secs: 60,
                            piece_secs: None,
                        },
                        _ => QuerySpec::QueryString {
                            index: "broker-2026.09.10".into(),
                            text: text.into(),
                            time_field: "@timestamp".into(),
                            size: 20,
                        },
                    },
                    window: Window::new(at(start), at(end)).expect("the earlier time first"),
                },
                policy: "timeout 20 s".into(),
                question: Some(id(question)),
                rerun_of: None,
                control_of: None,
                expects: None,
            })
        }
        ["adds", "code", title, "of", repository, commit, path, "to", stream] => {
            Command::Evidence(EvidenceCommand::Add {
                stream: stream.into(),
                title: title.into(),
                material: Material::Code {
                    repository: repository.into(),
                    commit: commit.into(),
                    path: path.into(),
                    lines: None,
                },
                raw: None,
                question: None,
            })
        }
        ["finds", "for", question, "in", stream, text] => {
            Command::Finding(FindingCommand::Record {
                stream: stream.into(),
                text: text.into(),
                evidence: Vec::new(),
                question: Some(id(question)),
                severity: None,
                observed: None,
            })
        }
        ["retracts", claim, why, "refuted", "by", ..] => {
            Command::Retraction(RetractionCommand::Retract {
                claim: id(claim),
                why: why.into(),
                believed: String::new(),
                reasons: ids(&words[5..].iter().map(|word| (*word).to_owned()).collect::<Vec<_>>()),
            })
        }
        ["notes", text] => Command::Hypothesis(HypothesisCommand::NoteHunch { text: text.into() }),
        ["proposes", text, "from", hunch] => Command::Hypothesis(HypothesisCommand::Propose {
            hunch: Some(id(hunch)),
            text: text.into(),
            refuters: Vec::new(),
        }),
        ["proposes", text, "from", hunch, "refuted", "by", observation, "in", stream] => {
            Command::Hypothesis(HypothesisCommand::Propose {
                hunch: Some(id(hunch)),
                text: text.into(),
                refuters: vec![refuter(observation, stream)],
            })
        }
        ["proposes", text, "refuted", "by", observation, "in", stream] => {
            Command::Hypothesis(HypothesisCommand::Propose {
                hunch: None,
                text: text.into(),
                refuters: vec![refuter(observation, stream)],
            })
        }
        ["proposes", "the", "cause", hypothesis, "against", rival, text] => {
            Command::Hypothesis(HypothesisCommand::ProposeCause {
                hypothesis: id(hypothesis),
                rival: id(rival),
                text: text.into(),
            })
        }
        ["tests", question, "observed", observed, "by", ..] => {
            Command::Hypothesis(HypothesisCommand::LookFor {
                question: id(question),
                observed: if observed == "yes" { Observed::Yes } else { Observed::No },
                evidence: ids(&words[5..]
                    .iter()
                    .map(|word| (*word).to_owned())
                    .collect::<Vec<_>>()),
                text: String::new(),
            })
        }
        ["seals", text, "about", about, "in", stream] => {
            Command::Hypothesis(HypothesisCommand::SealPrediction(NewPrediction {
                stream: stream.into(),
                expects: Expectation { text: text.into(), hypothesis: None },
                concerns: None,
                about: about.into(),
            }))
        }
        ["scores", prediction, "a", "hit", "by", evidence] => {
            Command::Hypothesis(HypothesisCommand::ScorePrediction {
                prediction: id(prediction),
                score: Score::Hit,
                evidence: vec![id(evidence)],
                why: String::new(),
            })
        }
        ["says", text, "was", "done"] => Command::Action(ActionCommand::Done {
            action: None,
            text: text.into(),
            by: String::new(),
            at: DAY,
            how: String::new(),
        }),
        ["demotes", hypothesis, why] => Command::Hypothesis(HypothesisCommand::Demote {
            hypothesis: id(hypothesis),
            why: why.into(),
        }),
        ["reaffirms", claim, why] => Command::Retraction(RetractionCommand::Affirm {
            claims: vec![id(claim)],
            why: why.into(),
        }),
        ["writes", text] => Command::Note(NoteCommand::WriteParagraph { text: text.into() }),
        ["rewrites", paragraph, text] => {
            let paragraph = id(paragraph);
            let bases = state
                .paragraphs
                .get(&paragraph)
                .map(|known| known.heads.clone())
                .unwrap_or_default();
            Command::Note(NoteCommand::ReviseParagraph { paragraph, bases, text: text.into() })
        }
        ["summarizes", text] => Command::Note(NoteCommand::WriteStatus { text: text.into() }),
        ["completes", finding, "could", "not", "check", text] => {
            Command::Finding(FindingCommand::Complete {
                finding: id(finding),
                reasoning: None,
                ruled_out: None,
                could_not_check: Some(text.into()),
            })
        }
        ["closes", question, "as", "answered"] => Command::Question(QuestionCommand::Close {
            question: id(question),
            how: QuestionEnd::Answered,
            why: String::new(),
        }),
        _ => panic!("no such command: {words:?}"),
    }
}

fn refuter(observation: &str, stream: &str) -> NewRefuter {
    NewRefuter::Ask {
        observation: observation.into(),
        stream: stream.into(),
        component: None,
        window: None,
    }
}

/// `E-1 says value "500" "requests"`.
fn answer(words: &[String], now: Micros) -> SystemCommand {
    let [evidence, says, outcome, text, unit] = words else { panic!("no such answer: {words:?}") };
    assert_eq!(says, "says");
    let outcome = match outcome.as_str() {
        "value" => Outcome::Value,
        "zero" => Outcome::Zero,
        "nothing" => Outcome::NoData,
        "no-answer" => Outcome::CouldNotAsk,
        other => panic!("no such outcome: {other}"),
    };
    let mut summary = summary(outcome, text);
    summary.headline = Headline { text: text.clone(), unit: unit.clone() };
    SystemCommand::RecordAnswer {
        evidence: id(evidence),
        summary: Box::new(summary),
        raw: None,
        executed_at: now,
        took_us: 212_000,
        status: Some(200),
        source_build: None,
        replayed: None,
    }
}

fn write_result(out: &mut String, result: &CommandResult) {
    let ids: String = result.ids.iter().map(|id| format!(" {id}")).collect();
    writeln!(out, "      done{ids}").expect("writing to a String");
    if let Some(hint) = &result.hint {
        writeln!(out, "      hint: {hint}").expect("writing to a String");
    }
}

fn write_refusal(out: &mut String, refusal: &Refusal) {
    writeln!(out, "      refused: {refusal}. {}", refusal.todo).expect("writing to a String");
}

/// Renders the note, query history, pending work per member and chat summary.
fn render_views(state: &State) -> String {
    let mut names = names();
    names.0.insert("guest".into(), Name { name: "Guest".into(), by_link: true, agent: false });
    let who = "carla".into();
    let mut out = String::from("\n== Note ==\n");
    for pass in note(state, &names, &who).passes {
        writeln!(out, "Pass {}. {}", pass.number, pass.title).expect("writing to a String");
        for entry in pass.entries {
            writeln!(out, "  {} {} {}", entry.at.clock(), entry.id, entry.text.0)
                .expect("writing to a String");
            if let Some(retracted) = entry.fallen {
                let minutes = retracted.stood_us / 60_000_000;
                writeln!(
                    out,
                    "      retracted {} after {minutes} min, {}: {}",
                    retracted.at.clock(),
                    retracted.retraction,
                    retracted.why.0
                )
                .expect("writing to a String");
            }
            out.push_str(&render_flags(entry.marked.as_ref()));
        }
    }
    if !state.hypotheses.is_empty() {
        out.push_str("\n== Hypotheses ==\n");
    }
    for row in state.hypotheses.values() {
        writeln!(out, "{} {:?}: {}", row.id, state_of(state, row), row.text)
            .expect("writing to a String");
    }
    for stream in &state.streams {
        let Some(page) = stream_page(state, &names, &who, &stream.key) else { continue };
        writeln!(out, "\n== {} ==", page.card.name).expect("writing to a String");
        for chain in page.tries {
            for row in std::iter::once(chain.latest).chain(chain.earlier) {
                let id = row.id.map(|id| id.to_string()).unwrap_or_default();
                let place = format!("{} of {}", row.place.number, row.place.of);
                writeln!(out, "{id}, {place}: {} -> {}", row.title, render_outcome(&row.shown))
                    .expect("writing to a String");
            }
        }
    }
    for person in state.members.keys() {
        let Some(header) = header(state, &names, person) else { continue };
        writeln!(out, "\nneeds {person}: {}", header.needs_you.count())
            .expect("writing to a String");
    }
    write!(
        out,
        "\n== Copy for chat ==\n{}\n",
        chat_copy(state, &"lock-convoy".into(), "https://inquest.example")
    )
    .expect("writing to a String");
    out
}

fn render_flags(marked: Option<&RetractionWarning>) -> String {
    let mut out = String::new();
    for dependency in marked.into_iter().flat_map(|marked| &marked.falls) {
        let through =
            dependency.through.map(|through| format!(" through {through}")).unwrap_or_default();
        writeln!(out, "      depends on retracted {}{through}", dependency.claim)
            .expect("writing to a String");
    }
    out
}

fn render_outcome(display: &ResultDisplay) -> String {
    let headline = format!("{} {}", display.headline.text, display.headline.unit);
    match &display.sign {
        ResultKind::Value => headline.trim().to_owned(),
        ResultKind::UnprovenZero => "0?".to_owned(),
        ResultKind::NoData => "no data".to_owned(),
        ResultKind::CouldNotAsk => "query failed".to_owned(),
        ResultKind::Pending => "pending".to_owned(),
        ResultKind::Ended { .. } => "ended".to_owned(),
        ResultKind::TrueZero => "0".to_owned(),
        ResultKind::Material => "material".to_owned(),
    }
}
