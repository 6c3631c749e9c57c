//! The commands of one request, which are saved together or not at all.

use evidence::time::Micros;
use ledger::id::{AnyId, EvidenceId};
use ledger::model::command::Command;

/// Takes the created IDs, and the time found in [`Batch::undated`].
type BuildCommands = dyn Fn(&[AnyId], Option<Micros>) -> Vec<Command> + Send + Sync;

/// A piece of evidence, or one of its lines.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CitedEvidence {
    pub id: EvidenceId,
    pub line: Option<u32>,
}

/// Commands in the order in which they apply. Each sees the changes of those before it.
pub struct Batch {
    commands: Vec<Command>,
    for_created: Option<Box<BuildCommands>>,
    undated: Vec<CitedEvidence>,
    mentioned_time: Option<Micros>,
    base: Option<u64>,
}

impl Batch {
    /// Runs `command`, then the commands that `build` returns for the first item that it created.
    /// `build` is called again after a write conflict, because the item then gets another ID.
    pub fn creating(
        command: Command,
        build: impl Fn(AnyId) -> Vec<Command> + Send + Sync + 'static,
    ) -> Self {
        Self::with_dependents(vec![command], move |created| {
            created.first().map(|id| build(*id)).unwrap_or_default()
        })
    }

    /// Like [`creating`](Self::creating), for several commands. `build` gets all the created IDs,
    /// in order.
    pub fn with_dependents(
        commands: Vec<Command>,
        build: impl Fn(&[AnyId]) -> Vec<Command> + Send + Sync + 'static,
    ) -> Self {
        let build = move |created: &[AnyId], _: Option<Micros>| build(created);
        Self { for_created: Some(Box::new(build)), ..Self::from(commands) }
    }

    /// Like [`creating`](Self::creating), but `build` gets the `existing` item if there is one.
    pub fn saving(
        command: Command,
        existing: Option<AnyId>,
        build: impl Fn(AnyId) -> Vec<Command> + Send + Sync + 'static,
    ) -> Self {
        match existing {
            Some(item) => [vec![command], build(item)].concat().into(),
            None => Self::creating(command, build),
        }
    }

    /// Adds `command`, and a last one that `build` makes from the IDs of all the created items, and
    /// from the time that the `undated` evidence gives.
    pub(crate) fn and(
        self,
        command: Option<Command>,
        undated: Vec<CitedEvidence>,
        build: impl Fn(&[AnyId], Option<Micros>) -> Option<Command> + Send + Sync + 'static,
    ) -> Self {
        let commands = self.commands.iter().cloned().chain(command).collect();
        let base = self.base;
        let build = move |created: &[AnyId], cited_time: Option<Micros>| {
            let earlier = self.build_dependent(created);
            earlier.into_iter().chain(build(created, cited_time)).collect::<Vec<_>>()
        };
        Self { commands, for_created: Some(Box::new(build)), undated, mentioned_time: None, base }
    }

    /// Gives the time in a trigger's own text, which takes precedence over that of its evidence.
    #[must_use]
    pub fn with_mentioned_time(self, mentioned_time: Option<Micros>) -> Self {
        Self { mentioned_time, ..self }
    }

    pub fn mentioned_time(&self) -> Option<Micros> {
        self.mentioned_time
    }

    /// Names the last event that the author saw. The batch is then refused with
    /// [`outdated_save`](service_types::error::ApiError::outdated_save) if it would replace a later value.
    #[must_use]
    pub fn based_on(self, base: Option<u64>) -> Self {
        Self { base, ..self }
    }

    pub fn base(&self) -> Option<u64> {
        self.base
    }

    /// The evidence of a trigger whose time was not entered. Only the server can read a time from it.
    pub fn undated(&self) -> &[CitedEvidence] {
        &self.undated
    }

    /// The commands that need no ID from this batch.
    pub fn commands(&self) -> &[Command] {
        &self.commands
    }

    /// The commands that follow [`commands`](Self::commands), given the IDs that those created.
    pub fn build_dependent(&self, created: &[AnyId]) -> Vec<Command> {
        self.build_dated(created, None)
    }

    /// Like [`build_dependent`](Self::build_dependent), given the time that was found in
    /// [`undated`](Self::undated).
    pub fn build_dated(&self, created: &[AnyId], cited_time: Option<Micros>) -> Vec<Command> {
        let time = self.mentioned_time.or(cited_time);
        self.for_created.as_ref().map(|build| build(created, time)).unwrap_or_default()
    }
}

impl From<Vec<Command>> for Batch {
    fn from(commands: Vec<Command>) -> Self {
        Self { commands, for_created: None, undated: Vec::new(), mentioned_time: None, base: None }
    }
}

impl From<Command> for Batch {
    fn from(command: Command) -> Self {
        vec![command].into()
    }
}
