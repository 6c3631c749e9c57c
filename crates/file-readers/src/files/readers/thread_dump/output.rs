//! The fields that the JSON of a dump has in addition to those of its Rust types.

use super::borrowers::{PoolWait, list_waits};
use super::stack::is_application_frame;
use super::{ContendedLock, Dump, StackGroup};
use serde::{Serialize, Serializer};

/// A stack starts with the JDK's frames, so a client that shortens it would see only those.
const MAX_APPLICATION_FRAMES: usize = 4;

fn list_application_frames<'a>(frames: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    frames.filter(|frame| is_application_frame(frame)).take(MAX_APPLICATION_FRAMES).collect()
}

pub(super) fn serialize_dumps<S: Serializer>(dumps: &[Dump], out: S) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Output<'a> {
        #[serde(flatten)]
        dump: &'a Dump,
        pool_waits: Vec<PoolWait<'a>>,
    }
    out.collect_seq(dumps.iter().map(|dump| Output { dump, pool_waits: list_waits(dump) }))
}

pub(super) fn serialize_locks<S: Serializer>(
    locks: &[ContendedLock],
    out: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Output<'a> {
        #[serde(flatten)]
        lock: &'a ContendedLock,
        application_frames: Vec<&'a str>,
        owner_application_frames: Vec<&'a str>,
        owner_activity: Option<String>,
    }
    out.collect_seq(locks.iter().map(|lock| Output {
        lock,
        application_frames: list_application_frames(lock.stack.iter().map(String::as_str)),
        owner_application_frames: list_application_frames(
            lock.owner_stack.iter().map(String::as_str),
        ),
        owner_activity: lock.describe_holder(),
    }))
}

pub(super) fn serialize_stacks<S: Serializer>(
    groups: &[StackGroup],
    out: S,
) -> Result<S::Ok, S::Error> {
    #[derive(Serialize)]
    struct Output<'a> {
        #[serde(flatten)]
        group: &'a StackGroup,
        application_frames: Vec<&'a str>,
    }
    out.collect_seq(groups.iter().map(|group| Output {
        group,
        application_frames: list_application_frames(group.frames.frames()),
    }))
}
