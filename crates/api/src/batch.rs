//! The commands of one request, which are saved together or not at all.

use ledger::command::Command;
use ledger::event::Attribute;
use ledger::id::AnyId;

type BuildCommands = dyn Fn(&[AnyId]) -> Vec<Command> + Send + Sync;

/// Commands in the order in which they apply. Each sees the changes of those before it.
pub struct Batch {
    commands: Vec<Command>,
    for_created: Option<Box<BuildCommands>>,
}

impl Batch {
    /// Runs `command`, then the commands that `build` returns for the first item that it created.
    /// `build` is called again after a write conflict, because the item then gets another ID.
    pub fn creating(
        command: Command,
        build: impl Fn(AnyId) -> Vec<Command> + Send + Sync + 'static,
    ) -> Self {
        let build =
            move |created: &[AnyId]| created.first().map(|id| build(*id)).unwrap_or_default();
        Self { commands: vec![command], for_created: Some(Box::new(build)) }
    }

    /// Runs `commands`, then sets one attribute on every item that they created.
    pub fn with_attribute_on_each(
        commands: Vec<Command>,
        (attribute, value): (Attribute, String),
    ) -> Self {
        let build = move |created: &[AnyId]| {
            let set = |item: &AnyId| Command::set_attribute(Some(*item), attribute, value.clone());
            created.iter().map(set).collect::<Vec<_>>()
        };
        Self { commands, for_created: Some(Box::new(build)) }
    }

    /// Runs `command`, then sets `values` on the `existing` item or else on the one it created.
    pub fn with_attributes(
        command: Command,
        existing: Option<AnyId>,
        values: Vec<(Attribute, String)>,
    ) -> Self {
        match existing {
            _ if values.is_empty() => command.into(),
            Some(_) => vec![command, Command::SetAttributes { item: existing, values }].into(),
            None => Self::creating(command, move |item| {
                vec![Command::SetAttributes { item: Some(item), values: values.clone() }]
            }),
        }
    }

    /// Adds `command`, and a last one that `build` makes from the IDs of all the created items.
    pub(crate) fn and(
        self,
        command: Option<Command>,
        build: impl Fn(&[AnyId]) -> Option<Command> + Send + Sync + 'static,
    ) -> Self {
        let commands = self.commands.iter().cloned().chain(command).collect();
        let build = move |created: &[AnyId]| {
            self.build_dependent(created).into_iter().chain(build(created)).collect::<Vec<_>>()
        };
        Self { commands, for_created: Some(Box::new(build)) }
    }

    /// The commands that need no ID from this batch.
    pub fn commands(&self) -> &[Command] {
        &self.commands
    }

    /// The commands that follow [`commands`](Self::commands), given the IDs that those created.
    pub fn build_dependent(&self, created: &[AnyId]) -> Vec<Command> {
        self.for_created.as_ref().map(|build| build(created)).unwrap_or_default()
    }
}

impl From<Vec<Command>> for Batch {
    fn from(commands: Vec<Command>) -> Self {
        Self { commands, for_created: None }
    }
}

impl From<Command> for Batch {
    fn from(command: Command) -> Self {
        vec![command].into()
    }
}
