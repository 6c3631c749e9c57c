//! Decodes and analyzes thread dumps, logs and command output.
