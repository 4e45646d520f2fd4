'use strict';

const js = require('@eslint/js');

const nestedAssignment = {
    selector: ':not(ExpressionStatement, ForStatement) > :matches(AssignmentExpression, UpdateExpression)',
    message: 'Give the assignment a statement of its own.',
};

module.exports = [
    js.configs.recommended,
    {files: ['**/*.js'], languageOptions: {sourceType: 'commonjs'}, rules: {strict: 'error'}},
    // The type checker finds undefined names.
    {rules: {'no-undef': 'off', 'no-var': 'error', 'prefer-const': 'error', eqeqeq: 'error', 'no-shadow': 'error'}},
    {rules: {'no-restricted-syntax': ['error', nestedAssignment]}},
];
