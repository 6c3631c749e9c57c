//! Sets the level of an incident without an alert.
//!
//! The crossings of its result are recorded at once. If that result is PromQL on a live source, the
//! level then takes the path of a pasted alert: it gets a first look, and is read like a rule.

use super::Alerts;
use super::first_look::{FirstLook, name_lease};
use core_services::failed;
use core_services::parsing::hold_memory;
use core_services::queries::targets::SourceFacts;
use core_services::requests::ids;
use core_services::requests::refusal::refuse;
use evidence::display::format_count;
use evidence::import::paste::FiringAlert;
use evidence::query::promql::parse;
use evidence::time::{Micros, Window};
use ledger::access::authorization::{Act, may};
use ledger::id::{ActorId, LedgerId};
use ledger::model::actor::Actor;
use ledger::model::command::CommandResult;
use ledger::model::state::State;
use ledger::rules::episodes::{ChartLevel, Crossings, LevelChoice, Side};
use ledger::text::printable;
use recovery::episode_comparison::find_crossings;
use service_types::error::ApiError;
use std::sync::atomic::{AtomicBool, Ordering};

const OPERATION: &str = "could not set the level";
/// Following a level reads its last episode from the start, and Prometheus keeps 15 days by default.
const MAX_READABLE_SECS: i64 = 14 * 86_400;
/// With its level, a name fits in that of an alert. It is never cut, or a redaction could miss it.
const MAX_TEXT_CHARS: usize = 80;
/// To show an episode of this length, the lines of a file are counted by the minute. Counts by the
/// second would cross any level by chance.
const SHORT_EPISODE_SECS: i64 = 300;

impl Alerts {
    pub(super) async fn record_level(
        &self,
        actor: &Actor,
        ledger: &LedgerId,
        choice: LevelChoice,
    ) -> Result<CommandResult, ApiError> {
        let earlier = self.incidents.state(ledger).await?;
        check_incident(&earlier, actor)?;
        check_texts(&choice)?;
        let crossings = self.read_crossings(ledger, &earlier, &choice).await?;
        let check = |state: &State| {
            check_incident(state, actor)?;
            if state.redactions.len() != earlier.redactions.len() {
                return Err(refuse(OPERATION, "something was redacted meanwhile", "Try again."));
            }
            Ok(())
        };
        let derive = |state: &State| match check(state) {
            Ok(()) => ChartLevel::new(state, choice.clone(), crossings.clone()).list_events(state),
            Err(_) => Vec::new(),
        };
        // A reading of the earlier level must not be carried on under the new one.
        let _reading = self.follower.restart_readings(ledger).await?;
        self.incidents.record_events(ledger, &actor.id, derive).await?;
        let state = self.incidents.state(ledger).await?;
        check(&state)?;
        let level = state.find_level().ok_or(ApiError::Missing)?;

        let outlook = match self.plan_following(&state, &actor.id, &level).await {
            Ok(firing) => {
                self.start_following(ledger, actor, &level, firing).await?;
                "Inquest now follows it.".to_owned()
            }
            Err(why) => format!("The time after this result stays unknown, because {why}."),
        };
        let count = format_count(crossings.episodes.len(), "episode");
        let hint = Some(format!("{}: {count}. {outlook}", level.describe()));
        Ok(CommandResult {
            seq: self.incidents.state(ledger).await?.seq,
            hint,
            ..CommandResult::default()
        })
    }

    async fn read_crossings(
        &self,
        ledger: &LedgerId,
        state: &State,
        choice: &LevelChoice,
    ) -> Result<Crossings, ApiError> {
        let (id, choice) = (choice.evidence, choice.clone());
        let unit = state.find_unit(id).map(str::to_owned);
        let find = move |signals| find_crossings(&signals, &choice, unit.as_deref());
        let shortest = Window { start: Micros(0), end: Micros::from_secs(SHORT_EPISODE_SECS) };
        match hold_memory(self.calculations.analyze_signals(
            ledger,
            state,
            id,
            vec![shortest],
            find,
        ))
        .await
        {
            Err(ApiError::Refused { refusal }) => {
                Err(refuse(OPERATION, refusal.why, &refusal.todo))
            }
            found => found?.map_err(|error| refuse(OPERATION, error.to_string(), error.hint())),
        }
    }

    /// The level as a rule. The error says why it cannot be followed.
    pub(super) async fn plan_following(
        &self,
        state: &State,
        actor: &ActorId,
        level: &ChartLevel,
    ) -> Result<FiringAlert, &'static str> {
        let run = (state.find_run(level.choice.evidence))
            .filter(|run| run.query.ask.is_promql() && self.sources.is_live_source(&run.source))
            .ok_or("only PromQL on a live source can be followed")?;
        self.access
            .authorize_source(actor, &run.source)
            .await
            .map_err(|_| "you may not query its source")?;
        if state.find_first_look_interruption().is_some() {
            return Err("something in the incident was redacted");
        }
        let started = level.find_latest_start();
        if started.plus_secs(MAX_READABLE_SECS) < self.clock.now() {
            return Err("its last episode began over two weeks ago");
        }
        let operator = if level.choice.side == Side::Above { '>' } else { '<' };
        // The query may end with a comment.
        let condition =
            format!("({}\n) {operator} {}", run.query.ask.text(), level.crossings.value);
        let condition = parse(&condition).map_err(|_| "its query cannot be made into a rule")?;
        let mut firing = FiringAlert::new(level.describe(), started);
        firing.expression = Some(condition.to_string());
        firing.source = Some(run.source.clone());
        Ok(firing)
    }

    async fn start_following(
        &self,
        ledger: &LedgerId,
        actor: &Actor,
        level: &ChartLevel,
        firing: FiringAlert,
    ) -> Result<(), ApiError> {
        let lease = self.coordination.hold(&name_lease(ledger)).await.map_err(failed)?;
        let has_started = AtomicBool::new(false);
        let derive = |state: &State| {
            let may_start =
                state.alert().is_none() && state.find_first_look_interruption().is_none();
            has_started.store(may_start, Ordering::Relaxed);
            if may_start {
                level.list_following_events(state, self.clock.now())
            } else {
                Vec::new()
            }
        };
        self.incidents.record_events(ledger, &ids::SYSTEM.into(), derive).await?;
        if !has_started.into_inner() {
            return Err(refuse(
                "could not follow the level",
                "the incident has changed meanwhile",
                "Reload the page.",
            ));
        }
        let first_look = FirstLook::new(self.clone(), ledger.clone(), actor.id.clone(), firing);
        self.tasks.spawn("first_look", first_look.run(lease));
        Ok(())
    }
}

fn check_incident(state: &State, actor: &Actor) -> Result<(), ApiError> {
    may(state, actor, Act::SetLevel)?;
    if state.incident.as_ref().is_some_and(|incident| incident.closed.is_some()) {
        return Err(refuse(OPERATION, "the incident is closed", "Reopen the incident first."));
    }
    if state.find_fired_alert().is_some() {
        let why = "the episodes of this incident come from its alert";
        return Err(refuse(OPERATION, why, "Use Compare with episodes instead."));
    }
    if state.is_first_look_running() {
        let why = "the first look at the earlier level is still running";
        return Err(refuse(OPERATION, why, "Try again when it has ended."));
    }
    Ok(())
}

fn check_texts(choice: &LevelChoice) -> Result<(), ApiError> {
    for (field, text) in [("name", &choice.name), ("level", &choice.level)] {
        if !(1..=MAX_TEXT_CHARS).contains(&text.chars().count()) || printable(text).ne(text.chars())
        {
            let why = format!("the {field} must be one line of 1 to {MAX_TEXT_CHARS} characters");
            return Err(refuse(OPERATION, why, "Enter it again."));
        }
    }
    Ok(())
}
