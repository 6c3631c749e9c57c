//! Paths of earlier releases.

pub use crate::readers::{
    election, entries, gc_log, groups, log, request_log, thread_dump, topics,
};
